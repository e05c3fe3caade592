/**
 * Computes the environment variables, arguments and volume files that a kubelet would give the operator's container, so
 * that the local process that runs in its place gets the same.
 */

import { posix } from 'node:path';
import { ClusterOptionsError } from '../../../../cluster/options/options.ts';
import type { KubeObject } from '../../../../kubernetes/api/object-meta.ts';
import { probeActionOf } from '../../../../kubernetes/client/probe-action.ts';
import type { Container, Pod, Probe } from '../../../../kubernetes/kinds/pod/types.ts';
import { expand } from '../../../../kubernetes/kinds/pod/variable-references.ts';
import type { ProbeAction } from '../../../../kubernetes/protocol/runtime.ts';
import { environmentOf } from '../../../../node/kubelet/container/environment.ts';
import type { PodHost } from '../../../../node/kubelet/context/downward.ts';
import type { ObjectSource } from '../../../../node/kubelet/context/object-cache.ts';
import { addressOf, type EnvironmentScope } from '../../../../node/kubelet/context/pod-context.ts';
import { volumeContentOf } from '../../../../node/kubelet/volumes/volume-content.ts';
import type { ObjectHistory } from '../../core/object-history.ts';

const place: PodHost = { nodeName: 'node-0', hostIp: '127.0.0.1', allocatable: { cpu: '2', memory: '4Gi' } };

export class OperatorContainer {
  readonly pod: Pod;
  readonly spec: Container;
  readonly #objects: ObjectSource;

  constructor(pod: Pod, spec: Container, history: ObjectHistory) {
    this.pod = pod;
    this.spec = spec;
    this.#objects = {
      find: <T extends KubeObject>(resource: string, namespace: string, name: string): T | null => {
        const change = history.latest(resource, `${namespace}/${name}`);
        return change?.isGone === false ? (change.object as T) : null;
      },
      // The operator cannot reach Services, so it gets no variables with their addresses.
      list: () => [],
    };
  }

  get #scope(): EnvironmentScope {
    return { pod: this.pod, facts: { objects: this.#objects, ...place }, sandbox: { podIp: place.hostIp } };
  }

  /** Returns null for a probe that runs a command. */
  probeAction(probe: Probe): ProbeAction | null {
    return probeActionOf(probe, this.spec, addressOf(this.#scope));
  }

  /** Throws ClusterOptionsError if a Secret or a ConfigMap is missing. */
  variables(): Readonly<Record<string, string>> {
    const environment = environmentOf(this.spec, this.#scope);
    if (environment.type === 'missing')
      throw new ClusterOptionsError(
        `an environment variable of the operator cannot be resolved: ${environment.message}; add it with --prepare`,
      );
    const values = environment.type === 'made' ? [...environment.values] : [];
    // The `PATH` of a container refers to its image, and would be wrong on this machine.
    return Object.fromEntries(values.filter(([name]) => name !== 'PATH'));
  }

  args(): readonly string[] {
    const { command = [], args = [] } = this.spec;
    const variables = this.variables();
    return [...command.slice(1), ...args].map((word) => expand(word, (name) => variables[name]));
  }

  /** Returns the content of the volumes by path. Null stands for a folder. */
  files(token: string): readonly (readonly [string, Uint8Array | null])[] {
    const sources = { pod: this.pod, place, objects: this.#objects, token: () => ({ type: 'found', token }) as const };
    return (this.spec.volumeMounts ?? []).flatMap(({ name, mountPath, subPath = '' }) => {
      const volume = this.pod.spec.volumes?.find((each) => each.name === name);
      const verdict = volume && volumeContentOf(volume, sources);
      const all = verdict?.type === 'found' && verdict.content.type === 'files' ? verdict.content.files : [];
      const files = all.flatMap(({ path, bytes }): (readonly [string, Uint8Array | null])[] =>
        subPath === '' || `${path}/`.startsWith(`${subPath}/`)
          ? [[posix.join('/', mountPath, path.slice(subPath.length)), bytes]]
          : [],
      );
      return files.length > 0 ? files : [[posix.join('/', mountPath), null] as const];
    });
  }
}
