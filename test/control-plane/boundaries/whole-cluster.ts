/** Stores the scene with boundary values in a cluster, changes specs and statuses in the same way, and deletes it. */
import { Random } from '../../../src/base/random.ts';
import { edited, type Tree, valueAt } from '../../external/differential/request.ts';
import { exampleOf, namespace, SceneCluster, type Subject } from './scene.ts';
import { boundaryEdit, describeEdit } from './values.ts';

export interface Outcome {
  readonly problems: readonly string[];
  /** The edits that the API server has accepted. */
  readonly edits: readonly string[];
}

interface Run {
  readonly world: SceneCluster;
  readonly random: Random;
  readonly edits: string[];
}

export async function runWholeCluster(seed: number): Promise<Outcome> {
  await using world = await SceneCluster.start(seed);
  const run: Run = { world, random: new Random(seed, 'boundaries'), edits: [] };
  await world.createScene((subject) => create(run, subject));
  await world.pass(12);
  for (const part of ['spec', 'status'] as const) {
    for (const subject of await chosen(run)) await change(run, subject, part);
    await world.pass(3);
  }
  for (const { info, object } of await chosen(run)) {
    const gracePeriodSeconds = run.random.pick([undefined, 0, 1, -1, 1e13, 2n ** 63n - 1n]);
    const propagationPolicy = run.random.pick(['Background', 'Background', 'Foreground', 'Orphan']);
    await world.send('delete', info, { name: object.metadata.name, body: { gracePeriodSeconds, propagationPolicy } });
  }
  await world.cluster.api.delete(`namespace/${namespace}`);
  await world.pass(3);
  return { problems: [...world.problems], edits: run.edits };
}

/** Creates an object with those of a few edits that a dry run accepts. */
async function create({ world, random, edits }: Run, { info, object }: Subject): Promise<void> {
  let body = object;
  for (let tries = random.pick([1, 3, 6]); tries > 0; tries -= 1) {
    const edit = boundaryEdit(random, { info, object: body }, 'spec');
    const changed = edited(body, [edit]);
    if ((await world.send('create', info, { body: changed, parameters: { dryRun: 'All' } })) === null) continue;
    body = changed;
    edits.push(describeEdit(object, edit));
  }
  await world.send('create', info, { body });
}

/** Returns the objects of the scene, and some nodes and objects that controllers have created. */
async function chosen({ world, random }: Run): Promise<readonly Subject[]> {
  return (await world.list()).filter((subject) => {
    const { kind, metadata } = subject.object;
    const isMade = metadata.ownerReferences !== undefined || kind === 'Node' || kind === 'PersistentVolume';
    return exampleOf(subject) !== undefined || (isMade && random.chance(0.4));
  });
}

/** Sends a few edits as JSON patches, so that they do not conflict with the writes of controllers. */
async function change(
  { world, random, edits }: Run,
  { info, object }: Subject,
  part: 'spec' | 'status',
): Promise<void> {
  const candidates = part === 'status' ? ['status', 'approval'] : ['', 'resize', 'ephemeralcontainers'];
  const subresources = candidates.filter((one) => one === '' || info.subresources.some(({ name }) => name === one));
  let current: Tree = object;
  for (let tries = subresources.length === 0 ? 0 : random.pick([1, 4]); tries > 0; tries -= 1) {
    const edit = boundaryEdit(random, { info, object: current }, part);
    const op = edit.value === undefined ? 'remove' : valueAt(current, edit.path) === undefined ? 'add' : 'replace';
    const path = edit.path.map((key) => `/${String(key).replaceAll('/', '~1')}`).join('');
    const place = { name: object.metadata.name, subresource: random.pick(subresources) };
    const stored = await world.send('patch', info, {
      ...place,
      patch: 'json',
      body: [{ op, path, value: edit.value }],
    });
    if (stored === null) continue;
    current = stored;
    edits.push(describeEdit(object, edit));
  }
}
