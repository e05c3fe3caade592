/** The trace of a user's error follows causes backwards, and omits the work that has nothing to do with them. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { campaign } from '../../../src/store/replica/recipes/election.ts';
import { ann, bob, check, Script, store, times } from './script.ts';

test('an id in the error leads to the keys that have it as a part, and not to other orders', () => {
  const run = new Script();
  times(40, (index) => {
    run.put(ann, `order-t${100 + index}`, 'new');
    run.put(ann, `payment/t${100 + index}`, 'paid', index >= 5 && index < 9 ? { fate: 'refused' } : {});
  });
  run.get(check, 'payment/');
  const trace = run.trace('t106 was never paid');
  expect(trace).toMatch(/put order-t106[^]*put payment\/t106.*\n.*refusal \(noLeader\)/);
  // The failures right beside it can be earlier attempts or retries with another id.
  expect(new Set(trace.match(/(?<=put \S+)t\d+/g))).toEqual(new Set(['t105', 't106', 't107']));
  expect(trace).toContain(
    '(76 other calls of your code omitted. To list all messages about a name, replay with --about t106.)',
  );
});

test('a missing key leads to what its writer did before and after the failed write', () => {
  const run = new Script();
  times(40, (index) => {
    run.put('sink', 'position', String(index + 1));
    run.put('sink', `out/${index}`, 'done', index === 7 ? { fate: 'refused' } : {});
    if (index === 7) run.get('sink', 'position');
  });
  run.get(check, 'out/');
  expect(run.trace('out/7 is missing')).toMatch(/put position = 8[^]*put out\/7 [^]*get position/);
});

test('a wrong sum leads to the unconfirmed write and its retry among hundreds of others', () => {
  const run = new Script();
  let sum = 0;
  times(200, (index) => {
    run.get(ann, 'sum');
    run.put(ann, 'sum', String(++sum), index === 50 ? { fate: 'unconfirmed' } : {});
    if (index === 50) run.event('master-0', 'killed');
  });
  run.get(check, 'sum');
  const trace = run.trace('the total is wrong');
  expect(trace).toMatch(
    /put sum = 51.*\n.*took effect at revision 52, but client-0 got no confirmation[^]*put sum = 52/,
  );
  expect(trace.split('\n').length).toBeLessThan(45);
});

test('the values of an assertion lead to their writes if its message has none', () => {
  const run = new Script();
  times(40, (index) => run.put(ann, `user/${index}`, JSON.stringify({ token: `k${index}x` })));
  run.get(check, 'user/');
  expect(run.trace('it differs')).not.toContain('put user/9 ');
  expect(run.trace('it differs', { values: ['k9x'] })).toContain('put user/9 = {"token":"k9x"}');
});

test('a duplicate leads to the ask that timed out, and to its retry', () => {
  const run = new Script();
  let place = 0;
  const post = (id: string, reply = {}) =>
    run.ask(ann, 'room', { id }, () => run.put('room', `log/${place++}`, JSON.stringify({ id })), reply);
  times(30, (index) => {
    if (index === 12) post(`m${index}`, { isOverdue: true });
    post(`m${index}`);
  });
  run.get(check, 'log/');
  expect(run.trace('log/13 is a duplicate')).toMatch(
    /ask do {"id":"m12"}[^]*put log\/12 [^]*\(after the timeout\)[^]*ask do {"id":"m12"}[^]*put log\/13 /,
  );
});

test('a call after a restart leads to the same call before it', () => {
  const run = new Script();
  times(30, (index) => {
    if (index === 10) run.event('meter', 'killed');
    run.ask('meter', 'collector', { reading: `r${100 + index}`, sequence: index % 10 });
  });
  expect(run.trace('r115 is lost')).toMatch(/"r109"[^]*meter +killed[^]*"r115"/);
});

test('a write of a leader leads to each time that it has won and lost the election', () => {
  const run = new Script();
  const lead = (client: string, lease: number, first: number): void => {
    run.grant(client, lease);
    const transaction = campaign('election/issuer', utf8(client), lease);
    run.revision += 1;
    run.request(client, { type: 'transaction', transaction }, { type: 'transaction', succeeded: true, results: [] });
    times(20, (index) => {
      run.put(client, 'last', String(first + index));
      run.renew(client, lease);
    });
  };
  lead(ann, 1, 100);
  lead(bob, 2, 120);
  lead(ann, 3, 120);
  run.messages.length -= 19 * 4 + 2;
  const trace = run.trace('120 was issued twice', { claim: 'run: it throws no error' });
  const steps = trace.match(/client-\d(?= .*it has won| +loses)|renew lease \d|has won|expired/g)?.join(' ');
  expect(steps).toBe(
    'client-0 has won renew lease 1 client-0 expired client-1 has won renew lease 2 client-1 expired client-0 has won',
  );
});

test('a write leads to the write of another client that it has missed', () => {
  const run = new Script();
  times(20, (index) => run.put(bob, `other/${index}`, 'x'));
  run.get(ann, 'booking/');
  run.put(bob, 'booking/b123', 'room');
  run.put(ann, 'booking/a456', 'room');
  const trace = run.trace(`"revision":${run.revision}`, { claim: 'cluster: one booking', names: ['booking/a456'] });
  expect(trace).toContain('and wrote booking/a456 = room after client-1 had written booking/b123 = room.');
  expect(trace).not.toContain('other/5');
});

test('a request that fails again and again is shown once', () => {
  const run = new Script();
  times(32, () => run.put(ann, 'job-7', 'done', { fate: 'refused' }));
  run.get(check, 'job-7');
  const trace = run.trace('job-7 is not done');
  expect(trace.match(/put job-7/g)).toHaveLength(1);
  expect(trace).toContain('^ This request failed 32 times, from 0.0010 s to 0.0630 s.');
});

test('only the kill of its receiver explains a missing reply', () => {
  const run = new Script();
  run.put('sink', 'job-7', 'done', { fate: 'unconfirmed' });
  for (const killed of ['master-0/scheduler', store, store]) {
    run.event(killed, 'killed');
    run.get(check, 'job-7');
  }
  expect(
    run
      .trace('job-7')
      .match(/\S+ +killed.*/g)
      ?.map((line) => line.replace(/ +/, ' ')),
  ).toEqual(['master-0/scheduler killed', 'master-0/store killed; sink gets no reply to 1', 'master-0/store killed']);
});

test('a write that no watch has shown leads to the watches before and after it', () => {
  const run = new Script();
  const before = run.watch('indexer');
  times(20, (index) => {
    run.put(ann, `user/u${100 + index}`, 'new');
    before('put', `user/u${100 + index}`, run.revision);
  });
  run.put(ann, 'user/u777', 'new');
  run.watch('indexer');
  const trace = run.trace("it differs\n+ actual - expected\n  'u105',\n- 'u777'");
  expect(trace).toMatch(/watch \* from now on[^]*put user\/u777[^]*watch \* from now on/);
  expect(trace).not.toContain('u105');
});

test('a stale read leads to the write that it has missed', () => {
  const run = new Script();
  run.put(bob, 'price', 'low');
  const old = run.keys.get('price');
  run.put(bob, 'price', 'high');
  run.keys.set('price', old);
  run.get(ann, 'price', true);
  run.put(ann, 'sale-t123', 'low');
  expect(run.trace('t123 is wrong')).toMatch(/put price = high[^]*get price \(serializable\)[^]*put sale-t123/);
});

test.for([
  ['drop', { fault: 'lost' }, 'lost'],
  ['delay', { lateMs: 3_000, isOverdue: true }, 'after the timeout'],
])('a %s fault on a client leads to the reply that it has hit, and to the retry', ([fault, hit, remark]) => {
  const run = new Script();
  times(60, (index) => {
    run.put(ann, 'sum', String(index));
    if (index !== 10) return;
    const reply = run.messages.pop();
    run.event(ann, `${fault} begins`);
    run.messages.push({ ...reply, ...hit });
    run.event(ann, `${fault} ends`);
  });
  run.get(check, 'sum');
  expect(run.trace('it is wrong')).toMatch(
    new RegExp(`put sum = 10 [^]*${fault} begins\\n.*reply to 21.*${remark}[^]*put sum = 11 `),
  );
});

test('a short number in the error leads to the key that ends with it', () => {
  const run = new Script();
  times(40, (index) => run.put(ann, `tickets/${index}`, 'open'));
  times(40, (index) => run.get(check, `tickets/${index}`));
  expect(run.trace('ticket 4 is still open')).toContain('put tickets/4 = open');
});
