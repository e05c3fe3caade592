/** A client that makes backups at any replica, with and without a leader, while the others write. */
import { type Flow, sleep } from '../../../../../src/runtime/actor/flow.ts';
import { readBackup } from '../../../../../src/store/replica/backup.ts';
import { type ClientContext, request } from './client.ts';

export function* makeBackups(context: ClientContext): Flow<void> {
  while (!context.isOver()) {
    yield* sleep(context.random.fraction() * 1_000);
    yield* makeBackup(context);
  }
}

function* makeBackup(context: ClientContext): Flow<void> {
  const { random, replicas, evidence } = context;
  const replica = random.pick(replicas);
  const steps = readBackup(random.chance(0.5));
  let step = steps.next();
  while (step.done !== true) {
    const reply = yield* request(context, step.value, replica);
    if (reply.type === 'failed') return;
    step = steps.next(reply.reply);
  }
  evidence.backups.push(step.value);
}
