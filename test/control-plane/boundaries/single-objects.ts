/**
 * Gives the components one object with boundary values at a time. A cluster runs the plain scene, and its API server
 * decides in dry runs which edits are accepted, and fills in the defaults.
 */

import type { WallMs } from '../../../src/base/brand.ts';
import { Random } from '../../../src/base/random.ts';
import { timestampSeconds } from '../../../src/base/time.ts';
import { buildRequest } from '../../../src/cluster/api/build-request.ts';
import { jsonText } from '../../../src/kubernetes/api/json/json-text.ts';
import { StatusError } from '../../../src/kubernetes/api/status.ts';
import type { ApiOutcome, RequestSubject } from '../../../src/kubernetes/client/api-client.ts';
import { edited, type Tree } from '../../external/differential/request.ts';
import { Components } from './components.ts';
import { exampleOf, type SceneCluster, type Subject } from './scene.ts';
import { boundaryEdit, describeEdit } from './values.ts';

const dryRun = { dryRun: 'All' };
/** These kinds have the most code, so they get a third of the cases. Pods get another third. */
const ofWorkloads = /Set$|Job$|^(Pod|Deployment|HorizontalPodAutoscaler|PodDisruptionBudget|Node|ResourceClaim)$/;

export class SingleObjects {
  readonly components: Components;
  /** The objects that get edits. */
  readonly subjects: readonly Subject[];
  readonly #world: SceneCluster;
  readonly #wallMs: WallMs;
  readonly #replies = new Map<string, ApiOutcome>();

  static async of(world: SceneCluster): Promise<SingleObjects> {
    await world.createScene(({ object }) => world.cluster.api.create(object));
    await world.pass(12);
    return new SingleObjects(world, await world.list());
  }

  private constructor(world: SceneCluster, all: readonly Subject[]) {
    this.#world = world;
    this.#wallMs = world.cluster.inspection.clock.wallMs();
    this.components = new Components(all, this.#wallMs, (request) => this.#read(request));
    this.subjects = all.filter((subject) => {
      const { kind, metadata } = subject.object;
      return (
        exampleOf(subject) !== undefined ||
        metadata.ownerReferences !== undefined ||
        /^(Node|Namespace|PersistentVolume|VolumeAttachment)$/.test(kind)
      );
    });
  }

  /** Runs the case of a seed. Rejects with the edits, and with the exception of a component as the cause. */
  async run(seed: number): Promise<void> {
    const random = new Random(seed, 'case');
    const kinds = [...new Set(this.subjects.map(({ info }) => info.kind))];
    const kind = random.pick(random.pick([kinds, kinds.filter((each) => ofWorkloads.test(each)), ['Pod']]));
    const old = random.pick(this.subjects.filter(({ info }) => info.kind === kind));
    const { info } = old;
    const hasStatus = info.subresources.some(({ name }) => name === 'status');
    const edits: string[] = [];
    let object = old.object;
    for (let tries = random.pick([2, 6, 12]); tries > 0; tries -= 1) {
      const part = hasStatus && random.chance(0.35) ? 'status' : 'spec';
      const edit = boundaryEdit(random, { info, object }, part);
      const body = edited(object, [edit]);
      const accepted = await (part === 'spec' ? this.#acceptSpec(old, body) : this.#acceptStatus(old, body));
      if (accepted === null) continue;
      object = accepted;
      edits.push(describeEdit(object, edit));
    }
    if (random.chance(0.15)) {
      object = deleted(object, this.#wallMs);
      edits.push('it is being deleted');
    }
    await this.components.feed(old, { info, object }).catch((cause: unknown) => {
      throw new Error(edits.join('\n'), { cause });
    });
  }

  /** Feeds each object unchanged, and as one that is being deleted. */
  async runUnedited(): Promise<void> {
    for (const old of this.subjects) {
      await this.components.feed(old, old);
      await this.components.feed(old, { ...old, object: deleted(old.object, this.#wallMs) });
    }
  }

  /** A creation also accepts immutable fields. The result takes the place of the existing object. */
  async #acceptSpec({ info }: Subject, { status, ...object }: Tree): Promise<Tree> {
    const { labels, annotations, ownerReferences, finalizers } = object.metadata ?? {};
    const example = exampleOf({ info, object: { metadata: {}, ...object } });
    const metadata = { name: 'other', labels, annotations, ownerReferences, finalizers };
    // The API server has allocated these for the existing object.
    const allocated =
      info.kind === 'Service' && example?.spec.clusterIP === undefined ? ['clusterIP', 'clusterIPs'] : [];
    const isGenerated = info.kind === 'Job' && object.spec?.selector !== undefined;
    const body = edited({ ...object, metadata }, [
      ...allocated.map((name) => ({ path: ['spec', name] })),
      ...(isGenerated ? [{ path: ['spec', 'manualSelector'], value: true }] : []),
    ]);
    const made = await this.#world.send('create', info, { body, parameters: dryRun });
    if (made === null || object.metadata === undefined) return null;
    return { ...made, metadata: object.metadata, ...(status === undefined ? {} : { status }) };
  }

  async #acceptStatus({ info, object: { metadata } }: Subject, object: Tree): Promise<Tree> {
    const body = [{ op: 'add', path: '/status', value: object.status ?? {} }];
    const details = { name: metadata.name, subresource: 'status', patch: 'json', body, parameters: dryRun } as const;
    const patched = await this.#world.send('patch', info, details);
    return patched === null ? null : { ...object, status: patched.status };
  }

  async #read(request: RequestSubject): Promise<ApiOutcome> {
    const { verb, resource, namespace: within = '', ...details } = request;
    const key = jsonText(request);
    const sent = buildRequest(verb, { ...resource, isNamespaced: within !== '' }, { namespace: within }, details);
    const reply =
      this.#replies.get(key) ??
      (await this.#world.cluster.api.request(sent).then(
        (object): ApiOutcome => ({ type: 'done', object: object as Tree, revision: 1 }),
        (error: unknown): ApiOutcome =>
          error instanceof StatusError
            ? { type: 'refused', status: error.status }
            : { type: 'unanswered', definite: true },
      ));
    this.#replies.set(key, reply);
    return reply;
  }
}

function deleted(object: Tree, wallMs: WallMs): Tree {
  return { ...object, metadata: { ...object.metadata, deletionTimestamp: timestampSeconds(wallMs) } };
}
