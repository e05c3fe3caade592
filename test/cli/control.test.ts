/** The messages at the control address: valid commands, and errors that say what was expected. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseDurationMs } from '../../src/base/duration.ts';
import { type ControlCommand, parseControlCommand } from '../../src/cli/core/control.ts';

const commands: readonly ControlCommand[] = [
  { type: 'status' },
  { type: 'status', rollouts: true },
  { type: 'kill', member: 'master-0' },
  { type: 'resume', member: 'node-1' },
  { type: 'restart', member: 'master-0/store' },
  { type: 'pause', member: 'node-1', forMs: 500 },
  { type: 'pause', member: 'node-1', forMs: null },
  { type: 'partition', groups: [['master-0'], ['master-1', 'node-0']] },
  { type: 'disturb', rules: [{ from: 'master-0', to: '*', drop: 0.2, delayMinMs: 5 }] },
  { type: 'why', object: 'pod/web', namespace: null, sinceMs: null },
  { type: 'why', object: 'pod/web', namespace: 'shop', sinceMs: 10_000 },
  { type: 'heal' },
  { type: 'dashboard', port: null },
  { type: 'dashboard', port: 8443 },
  { type: 'addMaster' },
  { type: 'removeMaster', member: 'master-1' },
  { type: 'addNode', group: null },
  { type: 'addNode', group: 'spot' },
  { type: 'removeNode', member: 'node-1' },
  { type: 'runFaults', plan: { steps: [] } },
  { type: 'holdLock', lock: 'build', ttlSeconds: 10, waits: false },
  { type: 'stop' },
];

test.each(commands)('%j is understood', (command) => {
  expect(parseControlCommand(JSON.stringify(command))).toEqual({ type: 'command', command });
});

test.each([
  ['', 'expected a JSON object'],
  ['null', 'expected a JSON object'],
  ['{"type":"explode"}', 'unknown command "explode"'],
  ['{"type":"dashboard","port":0}', 'port must be a number from 1 to 65535'],
  ['{"type":"kill"}', 'member must be a name'],
  ['{"type":"removeMaster"}', 'member must be a name'],
  ['{"type":"pause","member":"a","forMs":-1}', 'forMs must be greater than zero'],
  ['{"type":"partition","groups":[[]]}', 'groups must be lists of names'],
  [
    '{"type":"disturb","rules":[{"from":"a"}]}',
    'each rule must have the names from and to, and numbers for its faults',
  ],
  ['{"type":"why"}', 'object must be a reference such as pod/web'],
  ['{"type":"why","object":"pod/web","sinceMs":0}', 'sinceMs must be greater than zero'],
  ['{"type":"runFaults"}', 'plan must be an object'],
  ['{"type":"holdLock","lock":"a","ttlSeconds":0}', 'lock must be a name, and ttlSeconds a positive integer'],
  ['{"type":"addNode","group":1}', 'group must be a name'],
])('%s is refused: %s', (text, message) => {
  expect(parseControlCommand(text)).toEqual({ type: 'malformed', message });
});

test('any input parses as a command or is rejected', async () => {
  const isDecided = (text: string): boolean => ['command', 'malformed'].includes(parseControlCommand(text).type);
  await fc.assert(fc.property(fc.oneof(fc.json(), fc.string()), isDecided));
});

test.each([
  ['500ms', 500],
  ['5s', 5_000],
  ['1.5m', 90_000],
  ['2h', 7_200_000],
  ['5', null],
  ['0s', null],
  ['-1s', null],
  ['soon', null],
])('%s as a duration is %s', (text, want) => {
  expect(parseDurationMs(text)).toBe(want);
});
