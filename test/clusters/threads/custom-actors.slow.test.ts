/** Custom actors, including the one in examples/, on real threads and in simulation. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { filter, firstValueFrom } from 'rxjs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';

let folder: string;
const census = 'examples/pod-census.ts';
const echo = new URL('./echo-actor.ts', import.meta.url);

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-actors-'));
});

afterAll(() => rmSync(folder, { recursive: true }));

function moduleOf(name: string, text: string): URL {
  const file = join(folder, name);
  writeFileSync(file, text);
  return pathToFileURL(file);
}

const web = (replicas: number): string =>
  JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: {
      replicas,
      selector: { matchLabels: { app: 'web' } },
      template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'main', image: 'web:1' }] } },
    },
  });
const counted = (pods: number) => (object: { data?: Record<string, string> } | null) =>
  Object.values(object?.data ?? {}).reduce((sum, count) => sum + Number(count), 0) === pods;

test.each<[string, Partial<ClusterOptions>]>([
  ['on threads', {}],
  ['in simulation', { simulated: { seed: 1 } }],
])(
  'an actor watches pods and writes back, over the death of a master and of another actor, %s',
  async (_where, options) => {
    await using cluster = await Cluster.start({ masters: 3, nodes: 2, ...options });
    const first = await cluster.spawn('census-a', census);
    await cluster.apply(web(3));
    await cluster.waitFor('configmap/pod-census', counted(3));
    expect(await first.ask('total')).toBe(3);
    await cluster.spawn('census-b', census);
    const leader = await cluster.leader();
    await leader.kill();
    await cluster.apply(web(5));
    await cluster.waitFor('configmap/pod-census', counted(5));
    await first.kill();
    await cluster.apply(web(2));
    await cluster.waitFor('configmap/pod-census', counted(2));
  },
);

test('messages that are sent before the module of an actor is loaded wait in order, on threads', async () => {
  const slow = moduleOf(
    'slow.mjs',
    `await new Promise((resolve) => setTimeout(resolve, 300));
     export default ({ tells$, answers$ }) => {
       const words = [];
       tells$('say').subscribe((word) => words.push(word));
       return answers$('words', () => [[...words]]);
     };`,
  );
  await using cluster = await Cluster.start({ nodes: 0 });
  const actor = await cluster.spawn('slow', slow);
  actor.tell('say', 'one');
  const early = actor.ask('words');
  actor.tell('say', 'two');
  expect(await early).toEqual(['one']);
  expect(await actor.ask('words')).toEqual(['one', 'two']);
  await expect(cluster.spawn('absent', 'file:///nowhere.mjs')).rejects.toThrow(
    'file:///nowhere.mjs cannot be imported',
  );
});

test('an actor receives messages, restarts after an exception and is gone once stopped', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 1 } });
  const actor = await cluster.spawn('echo', echo, { args: { first: 'nothing' } });
  expect(await actor.ask('heard')).toBe('nothing');
  actor.tell('say', 'hello');
  expect(await actor.ask('heard')).toBe('hello');
  const failure = firstValueFrom(cluster.events$.pipe(filter(({ type }) => type === 'actorFailed')));
  actor.tell('say', 'fail');
  expect(await failure).toMatchObject({ fault: { error: { message: 'as told' } } });
  expect(await actor.ask('heard')).toBe('nothing');
  await actor.stop();
  await expect(actor.ask('heard', null, { timeoutMs: 100 })).rejects.toThrow('request to echo failed');
  await expect(cluster.spawn('echo', echo, { args: { first: 'again' } })).resolves.toBeDefined();
});

test('an invalid actor is rejected with a one-line error', async () => {
  await using cluster = await Cluster.start({ nodes: 1, simulated: { seed: 1 } });
  const spawn = (name: string, module: string | URL, args?: unknown) => cluster.spawn(name, module, { args });
  await expect(spawn('One', census)).rejects.toThrow(
    'must consist of lower-case letters, digits and hyphens, not "One"',
  );
  await expect(spawn('node-0', census)).rejects.toThrow(
    'the name node-0 is already in use in this cluster: choose another one',
  );
  await expect(spawn('one', 'file:///nowhere.mjs')).rejects.toThrow('file:///nowhere.mjs cannot be imported');
  await expect(spawn('one', moduleOf('none.mjs', 'export const x = 1;'))).rejects.toThrow('must be a function');
  await expect(spawn('one', census, { run: () => {} })).rejects.toThrow(
    'options.args.run must be data that can be cloned',
  );
});

test('an actor that never yields blocks neither master startup nor faults on other actors', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0 });
  await cluster.spawn('busy', moduleOf('busy.mjs', 'export default () => { for (;;); };'));
  await cluster.kill('master-1');
  await cluster.restart('master-1');
  await cluster.isolate('master-2');
  await cluster.heal();
  await cluster.ready();
  await cluster.actor('busy').kill();
});
