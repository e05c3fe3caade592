/** Whatever partitions do, the simulated TCP delivers a stream whole and in order. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { addresses, type HostName, Hosts } from './transcripts/hosts.ts';

const host = fc.constantFrom<HostName>('a', 'b');
const step = fc.oneof(
  fc.record({ write: host, length: fc.integer({ min: 1, max: 40 }), delayMs: fc.constantFrom(0, 0, 150, 3_000) }),
  fc.record({ cut: fc.subarray<HostName>(['a', 'b']), drop: fc.constantFrom(1, 1, 0.3) }),
  fc.record({ waitMs: fc.constantFrom(0, 1, 50, 199, 200, 1_000, 9_000) }),
);

test('each byte arrives once and in order, and the end comes last', async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.array(step, { maxLength: 40, size: 'max' }), (seed, steps) => {
      const sockets = { a: 1, b: -1 };
      const sent = { a: [], b: [] };
      const received = { a: [], b: [] };
      const hosts = new Hosts(seed, (name, event) => {
        if (event.type === 'data') received[name].push(...event.bytes);
        else if (event.type === 'end' || event.type === 'failed') received[name].push(event.type);
      });
      hosts.stacks.b.bind(1, { protocol: 'tcp', host: '::', port: 80 });
      hosts.stacks.a.handle({ type: 'connect', socket: 1, to: { host: addresses.b, port: 80 }, alpn: false });
      hosts.wait(10);
      for (const each of steps) {
        if ('waitMs' in each) hosts.wait(each.waitMs);
        else if ('cut' in each) hosts.network.setRules(each.cut.map((from) => ({ from, to: '*', drop: each.drop })));
        else {
          const bytes = Uint8Array.from({ length: each.length }, (_, index) => sent[each.write].length + index);
          sent[each.write].push(...bytes);
          hosts.delayMs = each.delayMs;
          hosts.stacks[each.write].handle({ type: 'write', socket: sockets[each.write], bytes });
        }
      }
      for (const name of ['a', 'b'] as const) hosts.stacks[name].handle({ type: 'shutdown', socket: sockets[name] });
      hosts.network.setRules([]);
      hosts.wait(1_000_000);
      expect(received).toEqual({ a: [...sent.b, 'end'], b: [...sent.a, 'end'] });
    }),
    { numRuns: 500 },
  );
});

test('a socket that is closed still delivers its reply, although the request comes again', async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 20_000 }), (seed, cutMs) => {
      const received = [];
      const hosts = new Hosts(seed, (name, event) => {
        if (name === 'a' && event.type !== 'connected') received.push(event.type);
      });
      const bytes = Uint8Array.of(1);
      hosts.stacks.b.bind(1, { protocol: 'tcp', host: '::', port: 80 });
      hosts.stacks.a.handle({ type: 'connect', socket: 1, to: { host: addresses.b, port: 80 }, alpn: false });
      hosts.wait(10);
      hosts.network.setRules([{ from: 'b', to: '*', drop: 1 }]);
      hosts.stacks.a.handle({ type: 'write', socket: 1, bytes });
      hosts.wait(10);
      hosts.stacks.b.handle({ type: 'write', socket: -1, bytes });
      hosts.stacks.b.handle({ type: 'close', socket: -1 });
      hosts.wait(cutMs);
      hosts.network.setRules([]);
      hosts.wait(100_000);
      expect(received).toEqual(['data', 'end']);
    }),
  );
});
