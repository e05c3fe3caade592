/** All scenes, and the calls that none of them has. A test compares both with the public names. */
import { actorScenes } from './actor-scenes.ts';
import { clusterScenes } from './cluster-scenes.ts';
import { commandScenes } from './command-scenes.ts';
import type { Scene } from './scene.ts';

export const scenes: readonly Scene[] = [...clusterScenes, ...actorScenes, ...commandScenes];

/** The names that are not timed, by the reason. */
export const untimed: Readonly<Record<string, string>> = {
  'is a value, or an object whose calls are timed':
    'Cluster.access, Cluster.api, Cluster.apiOf, Cluster.extensions, Cluster.faults, Cluster.kubeconfigPath, Cluster.metrics, Cluster.name, Cluster.store, Cluster.webhooks, FaultPlans.isRunning, SpawnedActor.crashes, SpawnedActor.name, ActorRef.name, ActorContext.api, ActorContext.args, ActorContext.name, ActorContext.random, ActorContext.signal',
  'has no input that can grow':
    'Cluster.nowMs, Cluster.traceHash, ActorContext.nowMs, StoreClient.revision, ApiClient.referenceOf, Cluster.joinToken, threemaster token, threemaster version, threemaster complete, threemaster completion, threemaster envtest, threemaster faults kinds, threemaster faults list, threemaster playground, threemaster prewarm',
  'grows only with the masters, of which there are at most seven':
    'Cluster.masters, Cluster.leader, Cluster.waitForNewLeader, Cluster.storeStatuses',
  'only opens a port, or takes one lock': 'Cluster.dashboard, threemaster dashboard, threemaster lock',
  'only groups other commands':
    'threemaster, threemaster faults, threemaster image, threemaster lab, threemaster snapshot',
  'can grow, but is a start, or repeats runs like those of lab stress':
    'threemaster demo, threemaster lab replay, threemaster lab score',
  'can grow, but needs an etcd and a second machine, or an operator':
    'Cluster.join, threemaster join, threemaster lab operator',
};
