/**
 * Spawns a cluster with five masters and a ticket office on each, lets four clients draw tickets at once, and twice
 * kills the master of the office that serves. No number is issued twice. Pass `--simulated` for virtual time.
 */
import assert from 'node:assert/strict';
import { catchError, distinctUntilKeyChanged, EMPTY, merge } from 'rxjs';
import { Cluster } from 'threemaster';
import ticketOffice from './actors/ticket-office.ts';

const masters = [0, 1, 2, 3, 4];
const simulated = process.argv.includes('--simulated') ? { simulated: { seed: 1 } } : {};
const cluster = await Cluster.start({ masters: masters.length, nodes: 0, ...simulated });
const offices = await Promise.all(
  masters.map((index) => cluster.spawn(`office-${index}`, ticketOffice, { member: `master-${index}` })),
);

// The stream of an office ends with an error when its master is killed.
merge(...offices.map((office) => office.stream$('issued').pipe(catchError(() => EMPTY))))
  .pipe(distinctUntilKeyChanged('office'))
  .subscribe(({ office, number }) => console.log(`${office} serves from ticket ${number}`));

const tickets: number[] = [];
let serving = 0;

/** Tries the offices in turn until the clients have this many tickets. */
async function client(goal: number): Promise<void> {
  for (let index = serving; tickets.length < goal;) {
    const ticket = await offices[index]?.ask('issue').catch(() => null);
    if (typeof ticket === 'number') {
      tickets.push(ticket);
      serving = index;
    } else {
      index = (index + 1) % offices.length;
      await cluster.sleep(20);
    }
  }
}

const clients = Promise.all([1, 2, 3, 4].map(() => client(300)));
for (const goal of [100, 200]) {
  await client(goal);
  console.log(`killing master-${serving}`);
  await cluster.kill(`master-${serving}`);
}
await clients;
await cluster.stop();

assert.equal(new Set(tickets).size, tickets.length);
console.log('no ticket was issued twice');
