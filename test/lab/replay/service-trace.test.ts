/** What the trace of a service keeps when it has more candidates than places. */
import { expect, test } from 'vitest';
import { mention, type RunEvent, type RunMessage } from '../../../src/lab/replay/core/run-message.ts';
import { traceOf } from '../../../src/lab/replay/core/trace.ts';

/** Each line is `POD logs TEXT`, `POD exits TEXT`, `POD starts TEXT`, or a request of a pod to `db`, which succeeds. */
function traceText(violation: string, script: readonly string[], events: readonly RunEvent[] = []): string {
  const messages: RunMessage[] = [];
  const add = (message: Partial<RunMessage>, text: string): number => {
    const number = messages.length + 1;
    const parts = [{ ...mention('', text), content: text }];
    return messages.push({ number, atMs: number, names: [], cause: 0, parts, ...message } as RunMessage);
  };
  for (const line of script) {
    const [pod, type, ...words] = line.split(' ');
    const from = `pod/${pod}`;
    const isNote = /^[a-z]/.test(type);
    const answers = add(
      { from, to: isNote ? from : 'pod/db', traffic: isNote ? 'note' : 'request', type },
      words.join(' '),
    );
    if (!isNote) add({ from: 'pod/db', to: from, traffic: 'response', type: 'answer', answers }, 'OK');
  }
  return traceOf({ messages, events }, { claim: 'check: it holds', text: violation, atMs: null, names: [] }).text;
}

const eachOf = (letters: string, line: (letter: string) => string): readonly string[] => Array.from(letters, line);

test('a repeated write is shown, although the bookkeeping of a library has named its id first', () => {
  const script = [
    'app PAY id-7 first',
    ...eachOf('ABCDEFGHIJKL', (letter) => `app EXTEND${letter} wait active stalled delayed id-7`),
    'app PAY id-7 second',
    'app PAY id-8 other',
  ];
  expect(traceText('paid twice: id-7', script)).toMatch(/id-7 first.*id-7 second/s);
});

test('a new kind of log line is shown, although many pods have logged another one', () => {
  const script = [
    'db exits with code 137',
    'app ADD id-7',
    ...eachOf('abcdefghij', (letter) => `${letter} logs the master is down`),
    'standby logs promoted',
  ];
  expect(traceText('lost id-7', script)).toContain('promoted');
});

test('the exit of an init container is no fault, so the later starts are left out', () => {
  const script = ['db exits with code 0', 'app starts on node-0', 'app ADD id-7', 'db exits with code 137'];
  const text = traceText('lost id-7', script);
  expect(text).toContain('code 137');
  expect(text).not.toMatch(/code 0|starts/);
});

test('the kill of a pod is shown before its exit, although it is reported after the restart', () => {
  const script = ['app ADD id-7', 'db exits with code 137', 'db starts on node-0', 'app ADD id-8'];
  const kill = { after: 4, atMs: 4.5, about: 'pod/db', text: 'kill begins' };
  expect(traceText('lost id-7', script, [kill])).toMatch(/id-7.*pod\/db +kill begins.*code 137.*starts/s);
});

test('the exits at the stop of the cluster are left out', () => {
  const stopped = { after: 3, atMs: 5, about: '', text: 'stopped' };
  expect(traceText('lost id-7', ['app ADD id-7', 'db exits with code 137'], [stopped])).not.toContain('code 137');
});
