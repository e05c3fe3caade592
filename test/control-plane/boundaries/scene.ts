/** A simulated cluster for a scene: valid objects of all built-in kinds, which refer to each other. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { must } from '../../../src/base/assert.ts';
import { buildRequest, type RequestDetails } from '../../../src/cluster/api/build-request.ts';
import { Cluster } from '../../../src/index.ts';
import { apiVersionOf } from '../../../src/kubernetes/api/group-version.ts';
import { jsonText } from '../../../src/kubernetes/api/json/json-text.ts';
import type { Verb } from '../../../src/kubernetes/api/request.ts';
import { StatusError } from '../../../src/kubernetes/api/status.ts';
import { builtInRegistry, type ResourceInfo } from '../../../src/kubernetes/kinds/registry.ts';
import { examples } from '../../external/differential/built-in/examples.ts';
import type { Tree } from '../../external/differential/request.ts';

export const namespace = 'scene';
/** Only the API server reads these kinds, and some would make it refuse the rest of the scene. */
const ofApiServer = /WebhookConfiguration$|PolicyBinding$|^(MutatingAdmissionPolicy|LimitRange|Event)$/;
/** Keeps a workload with 2^31 replicas from filling the cluster, and the claims of the class `full` uncreated. */
const quota = {
  'count/pods': '60',
  'count/jobs.batch': '20',
  persistentvolumeclaims: '20',
  'full.storageclass.storage.k8s.io/persistentvolumeclaims': '0',
};
/** Accepted objects can keep a cluster busy for ever, for example with pods that are evicted at once. */
const stepsPerWaitMax = 10_000;

const own: Record<string, Tree[]> = parse(readFileSync(`${import.meta.dirname}/scene.yaml`, 'utf8'), { merge: true });

export interface Subject {
  readonly info: ResourceInfo;
  readonly object: Tree;
}

const kinds = builtInRegistry().resources.filter(
  ({ kind, verbs }) => verbs.includes('watch') && !ofApiServer.test(kind),
);

/** The first example of each kind is called `a`, which is the name that the others refer to. */
const scene: readonly Subject[] = kinds.flatMap((info) => {
  const head = { apiVersion: apiVersionOf(info), kind: info.kind };
  const all = [examples, own].flatMap((each) => each[`${head.apiVersion} ${info.kind}`] ?? each[info.kind] ?? []);
  return JSON.parse(JSON.stringify(all).replaceAll('"node"', '"node-0"')).map((example: Tree, index: number) => {
    const name = `${info.kind === 'HorizontalPodAutoscaler' ? info.version : ''}a${index === 0 ? '' : index}`;
    // The workloads would adopt pods with their label, and delete them as surplus.
    const labels = { app: info.kind === 'Pod' ? 'alone' : 'web' };
    const metadata = { name, ...(info.isNamespaced ? { namespace } : {}), labels, ...example.metadata };
    return { info, object: { ...head, ...example, metadata } };
  });
});

export function exampleOf({ info, object }: Subject): Tree {
  return scene.find((each) => each.info === info && each.object.metadata.name === object.metadata.name)?.object;
}

export class SceneCluster implements AsyncDisposable {
  readonly cluster: Cluster;
  /** The exceptions and crashes of all actors, with their stacks. */
  readonly problems = new Set<string>();

  /** Starts a cluster with the scene's namespace, but without its objects. */
  static async start(seed: number): Promise<SceneCluster> {
    const cluster = await Cluster.start({ masters: 1, nodes: 2, simulated: { seed } });
    const metadata = { name: 'cap', namespace };
    await cluster.api.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
    await cluster.api.create({ apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec: { hard: quota } });
    await cluster.waitFor('resourcequota/cap', ({ status }: Tree) => status?.used !== undefined, { namespace });
    return new SceneCluster(cluster);
  }

  private constructor(cluster: Cluster) {
    this.cluster = cluster;
    cluster.inspection.logs$.subscribe(({ level, actor, message, fields }) => {
      const { key = '', error = fields } = fields as Tree;
      if (level === 'error') this.problems.add(`${actor} ${key}: ${message}: ${error.stack ?? jsonText(error)}`);
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster.stop();
  }

  /** Calls `create` for each object. Pods come last, because admission needs the status of each quota for them. */
  async createScene(create: (subject: Subject) => Promise<unknown>): Promise<void> {
    for (const subject of scene) if (subject.info.kind !== 'Pod') await create(subject);
    await this.pass(1);
    for (const subject of scene) if (subject.info.kind === 'Pod') await create(subject);
  }

  /** Resolves with null if the API server refuses the request. */
  async send(verb: Verb, info: ResourceInfo, details: RequestDetails): Promise<Tree> {
    try {
      return await this.cluster.api.request(buildRequest(verb, info, { namespace }, details));
    } catch (error) {
      if (error instanceof StatusError) return null;
      throw error;
    }
  }

  /** Returns the objects of the scene's namespace, and those without a namespace. */
  async list(): Promise<readonly Subject[]> {
    const found: Subject[] = [];
    for (const info of kinds) {
      for (const item of (await this.send('list', info, {})).items) {
        found.push({ info, object: { apiVersion: apiVersionOf(info), kind: info.kind, ...item } });
      }
    }
    return found;
  }

  /** Lets simulated time pass. */
  async pass(seconds: number): Promise<void> {
    const universe = must(this.cluster.inspection.universe, 'the cluster is simulated');
    const lastStep = universe.steps + stepsPerWaitMax;
    for (let ms = 0; ms < seconds * 1_000 && universe.steps < lastStep; ms += 100) await this.cluster.sleep(100);
  }
}
