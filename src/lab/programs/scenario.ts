/**
 * The steps of a scenario. A step is a manifest as for `kubectl apply`. An object with `$patch: delete` is deleted,
 * which is how Kubernetes writes a deletion in its patches.
 */

import type { ApiClient } from '../../cluster/api/api-client.ts';
import type { ApiGate } from '../../cluster/api/api-gate.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { readManifest } from '../../cluster/options/manifest.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import type { ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';
import { nodeSystem } from '../../platform/cluster/node-system.ts';
import { unlessAbsent } from '../attempt.ts';
import { isWrite } from '../core/replay/messages/api-messages.ts';
import type { ProgramCrashOptions, ScenarioStep } from '../crashes/options.ts';

export interface ReadStep {
  /** The objects that the step creates or changes. Unknown for functions. */
  readonly objects: readonly AnyObject[];
  readonly apply: (api: ApiClient) => Promise<void>;
}

/** Reads a step, so that a mistake is found before the first run. Rejects if it is no manifest. */
export async function readStep(step: ScenarioStep): Promise<ReadStep> {
  if (typeof step === 'function') return { objects: [], apply: async (api) => void (await step({ api })) };
  const objects = await readManifest(step, nodeSystem);
  if (objects.length === 0) throw new ClusterOptionsError(`a step of the scenario has no objects: ${String(step)}`);
  const apply = async (api: ApiClient): Promise<void> => {
    for (const object of objects) {
      if (isDeletion(object)) await remove(api, object);
      else await api.apply(object);
    }
  };
  return { objects: objects.filter((object) => !isDeletion(object)), apply };
}

function isDeletion(object: AnyObject): boolean {
  return (object as { readonly $patch?: unknown }).$patch === 'delete';
}

async function remove(api: ApiClient, { apiVersion, kind, metadata }: AnyObject): Promise<void> {
  const { name, namespace } = metadata;
  const [version = '', group = ''] = String(apiVersion).split('/').toReversed();
  // With a fault, the program can have deleted it already.
  await unlessAbsent(api.delete(`${kind}.${version}.${group}/${name}`, namespace === undefined ? {} : { namespace }));
}

/** Creates what a program needs before it starts. */
export async function prepareCluster(cluster: Cluster, prepare: ProgramCrashOptions['prepare'] = []): Promise<void> {
  if (typeof prepare === 'function') return void (await prepare(cluster));
  for (const manifest of prepare) {
    for (const { object } of await cluster.apply(manifest)) {
      if (object.kind !== 'CustomResourceDefinition') continue;
      await cluster.waitFor(`customresourcedefinition/${object.metadata.name}`, 'Established');
    }
  }
}

/** Calls `onWrite` for each write of the scenario that the cluster has accepted. */
export function gateOfScenario(onWrite: (request: ResourceRequest) => void): ApiGate {
  return {
    call: async (request, send) => {
      const response = await send();
      if (request.type === 'resource' && isWrite(request) && response.status < 400) onWrite(request);
      return response;
    },
    watch: (_resource, items$) => items$,
  };
}
