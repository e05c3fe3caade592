/** The room for large replies: who gets it, who waits, and who loses it. */
import { expect, test } from 'vitest';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import { ReplyBudget } from '../../../src/runtime/actor/reply-budget.ts';
import { StreamCredit } from '../../../src/runtime/actor/stream-credit.ts';

const mebibyte = 2 ** 20;

class Server {
  readonly sent: number[] = [];
  readonly aborted: number[] = [];
  readonly budget = new ReplyBudget((call) => (this.aborted.push(call), { type: 'stop' }));

  request(call: number, connection: number, bytes = 8 * mebibyte): readonly Effect[] {
    this.budget.opened(call, connection);
    return this.budget.reserve(call, bytes, () => (this.sent.push(call), this.budget.sending(call, bytes)));
  }

  pass(seconds: number, reading: readonly number[] = []): void {
    for (let check = 0; check < seconds * 2; check += 1) {
      for (const call of reading) this.budget.progressed(call);
      this.budget.check();
    }
  }
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);

test('a connection gets its share, and its further replies in order as it reads', () => {
  const server = new Server();
  for (const call of upTo(100)) server.request(call, 1);
  server.request(101, 2);
  server.pass(29);
  expect(server).toMatchObject({ sent: [1, 2, 101], aborted: [] });
  for (const call of upTo(100)) server.budget.closed(call);
  expect(server.sent.filter((call) => call <= 100)).toEqual(upTo(100));
});

test('stalled connections lose their room to the newest request, and slow ones keep it', () => {
  const server = new Server();
  const effects = upTo(20).flatMap((call) => server.request(call, call));
  expect(effects).toMatchObject([{ type: 'timer' }]);
  server.pass(2.5, upTo(7));
  expect(server).toMatchObject({ sent: upTo(8), aborted: [] });
  server.pass(0.5, upTo(7));
  expect(server).toMatchObject({ sent: [...upTo(8), 20], aborted: [8] });
});

test('a reply that nobody waits for stays, and one that blocks its own connection ends late', () => {
  const server = new Server();
  server.request(1, 1, 500 * mebibyte);
  server.request(2, 2, 500 * mebibyte);
  server.request(3, 2);
  server.pass(30);
  expect(server).toMatchObject({ sent: [1, 2, 3], aborted: [2] });
});

test('a reply that waits behind another one of its connection is not aborted while the client reads that one', () => {
  const server = new Server();
  for (const call of upTo(20)) server.request(call, Math.ceil(call / 4));
  const firstOfEach = [1, 5, 9, 13];
  server.pass(60, firstOfEach);
  expect(server).toMatchObject({ sent: firstOfEach.flatMap((call) => [call, call + 1]), aborted: [] });
  server.pass(3, firstOfEach.slice(1));
  expect(server.aborted).toEqual([1, 2]);
});

test('single objects do not wait for lists, and a closed call gets no room', () => {
  const server = new Server();
  for (const call of upTo(10)) server.request(call, call);
  server.request(11, 1, mebibyte);
  server.budget.closed(9);
  server.budget.closed(1);
  expect(server.sent).toEqual([...upTo(8), 11, 10]);
});

test('unread replies without a reservation are aborted when they take twice the room', () => {
  const server = new Server();
  for (const call of upTo(200)) {
    server.budget.opened(call, call);
    server.budget.sending(call, mebibyte);
  }
  server.pass(3);
  expect(server.aborted).toEqual(upTo(72));
});

test('a single connection keeps all unread replies to its writes, and others still get room', () => {
  const server = new Server();
  for (const call of upTo(256)) {
    server.budget.opened(call, 1);
    server.budget.sending(call, mebibyte);
  }
  server.request(257, 2, mebibyte);
  server.pass(60);
  expect(server).toMatchObject({ sent: [257], aborted: [] });
});

test('an announced item gets its credit when the earlier ones are taken and there is room', () => {
  const server = new Server();
  for (const call of upTo(16)) server.request(call, 1, mebibyte);
  server.budget.opened(17, 1);
  server.budget.opened(19, 2);
  expect([server.budget.hasRoom(17), server.budget.hasRoom(19)]).toEqual([false, true]);
  const stream = new StreamCredit(server.budget, 17, 5);
  const credits = (effects: readonly Effect[]): number => effects.filter(({ type }) => type === 'credit').length;
  stream.sent();
  expect([stream.announced(mebibyte), stream.written(), server.budget.closed(1)].map(credits)).toEqual([0, 1, 1]);
  server.request(18, 1, mebibyte);
  stream.sent();
  expect(server.sent).not.toContain(18);
  stream.written();
  expect(server.sent).toContain(18);
});
