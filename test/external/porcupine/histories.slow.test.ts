/**
 * The checker gives the verdicts that the tests of Porcupine expect for its Jepsen logs of etcd and its key-value logs.
 * PORCUPINE names a copy of github.com/anishathalye/porcupine.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkHistory, type HistoryRecord } from '../../../src/lab/checks/core/linearizability/history.ts';
import type { SequentialModel } from '../../../src/lab/checks/core/linearizability/sequential-model.ts';

const sources = process.env['PORCUPINE'];
const read = (path: string): string => (sources ? readFileSync(join(sources, path), 'utf8') : '');
const tests = read('porcupine_test.go');
const verdictOf = (isCorrect: string) => (isCorrect === 'true' ? 'OK' : 'ILLEGAL');

interface Call {
  readonly op: string;
  readonly key: string;
  readonly value: string;
  readonly expected?: string;
}

interface LogEvent extends Call {
  readonly client: string;
  readonly type: string;
}

/** Pairs each call with its return. The time of an event is its position. */
function recordsOf(events: readonly LogEvent[]): HistoryRecord[] {
  return events.flatMap(({ client, type, ...call }, call_ns): HistoryRecord[] => {
    if (type !== 'invoke') return [];
    const return_ns = events.findIndex((each, index) => index > call_ns && each.client === client);
    const end = events[return_ns];
    const begun = { client, op: 'call', key: 'all', call, call_ns } as const;
    if (end === undefined || end.value === ':timed-out') return [{ ...begun, unknown: true }];
    return [{ ...begun, return_ns, reply: call.op === 'cas' ? end.type === 'ok' : end.value }];
  });
}

function jepsenHistory(log: string): HistoryRecord[] {
  const lines = read(`test_data/jepsen/etcd_${log.padStart(3, '0')}.log`);
  const events = [...lines.matchAll(/- (\d+)\s+:(\w+)\s+:(\w+)\s+(?:\[(\S+) )?([^\s\]]+)/g)];
  return recordsOf(
    events.map(([, client, type, op, expected, value]) => ({ client, type, op, key: '', expected, value })),
  );
}

function keyValueHistory(log: string): HistoryRecord[] {
  const form = /:process (\d+), :type :(\w+), :f :(\w+), :key "(.*)", :value (?:nil|"(.*)")/g;
  const events = [...read(`test_data/kv/${log}.txt`).matchAll(form)];
  return recordsOf(events.map(([, client, type, op, key, value = '']) => ({ client, type, op, key, value })));
}

function step(state: string, { op, value, expected }: Call) {
  if (op === 'read' || op === 'get') return { state, reply: state };
  if (op === 'cas') return { state: state === expected ? value : state, reply: state === expected };
  return { state: op === 'append' ? state + value : value };
}

const partitioned: SequentialModel<string, Call> = { initial: '', step, key: ({ key }) => key };
const whole: SequentialModel<Readonly<Record<string, string>>, Call> = {
  initial: {},
  step(values, call) {
    const result = step(values[call.key] ?? '', call);
    return { ...result, state: { ...values, [call.key]: result.state } };
  },
};

function asRegister({ call, reply, ...rest }: HistoryRecord): HistoryRecord {
  const { op, value, expected } = call as Call;
  if (op === 'read') return { ...rest, op: 'get', value: reply === 'nil' ? null : (reply as string) };
  return op === 'write' ? { ...rest, op: 'put', value } : { ...rest, op: 'cas', value, expected, ok: reply as boolean };
}

test.runIf(sources)('the Jepsen logs of etcd, with a model and as a register', { timeout: 300_000 }, () => {
  const cases = [...tests.matchAll(/checkJepsen\(t, (\d+), (\w+)\)/g)];
  expect(cases.length).toBeGreaterThan(100);
  for (const [, log, isCorrect] of cases) {
    const records = jepsenHistory(log);
    expect.soft(checkHistory(records, { initial: 'nil', step }).type, log).toBe(verdictOf(isCorrect));
    expect.soft(checkHistory(records.map(asRegister)).type, log).toBe(verdictOf(isCorrect));
  }
});

test.runIf(sources)('the key-value logs', { timeout: 300_000 }, () => {
  const cases = [...tests.matchAll(/checkKv\(t, "(.*)", (\w+), (\w+)\)/g)];
  expect(cases.length).toBeGreaterThan(9);
  for (const [name, log, isCorrect, isPartitioned] of cases) {
    const model = (isPartitioned === 'true' ? partitioned : whole) as SequentialModel;
    // Without partitions, the logs of ten clients need more steps than the default allows.
    const stepsMax = isPartitioned === 'true' ? undefined : 60_000_000;
    expect.soft(checkHistory(keyValueHistory(log), model, stepsMax).type, name).toBe(verdictOf(isCorrect));
  }
});
