/**
 * Checks the manifests and images of a stress test for everything that keeps its pods from starting, such as a missing
 * Secret, so that the verdict can list all these obstacles at once.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import { hasFakeContainers } from '../../cluster/options/default-parts.ts';
import { nameOf, namespaceOf } from '../../kubernetes/api/object-meta.ts';
import { privilegesOf } from '../../kubernetes/kinds/pod/privileges.ts';
import { containersOf } from '../../kubernetes/kinds/pod/references.ts';
import type { Container, Pod } from '../../kubernetes/kinds/pod/types.ts';
import { unscoped } from '../../platform/nodejs/scopes/scope.ts';
import { attempt } from '../common/attempt.ts';
import { labAdditions } from '../common/lab-additions.ts';
import {
  execsOf,
  type Lookup,
  mountedFiles,
  type NeededKind,
  type NeededObject,
  needsOf,
  type PodGroup,
  type PodSurvey,
  podGroupsOf,
  type Survey,
  unmetNeeds,
  variablesOf,
} from './core/obstacles.ts';
import { listManifests } from './evidence.ts';

const nothing: Survey = { obstacles: [], differences: [] };

/** Finds nothing if the API does not respond. */
export async function surveyPods(cluster: Cluster): Promise<PodSurvey> {
  const { options, observer } = cluster.inspection;
  if (!options.kubernetes || hasFakeContainers(options)) return { ...nothing, pods: [] };
  const listed = await attempt(async () => {
    const manifests = await listManifests(cluster);
    const groups = podGroupsOf(manifests);
    const kinds = [...new Set(groups.flatMap((group) => needsOf(group)).map(({ kind }) => kind))];
    const listOf = async (kind: NeededKind): Promise<[NeededKind, readonly NeededObject[]]> => [
      kind,
      await observer.api.list<NeededObject>(`${kind.toLowerCase()}s`, { namespace: '' }),
    ];
    return { pods: manifests.pods, groups, objects: new Map(await Promise.all(kinds.map(listOf))) };
  });
  if (listed.type !== 'done') return { ...nothing, pods: [] };
  const { pods, groups, objects } = listed.value;
  const surveys = groups.flatMap((group) => {
    const lookup: Lookup = (kind, name) =>
      objects.get(kind)?.find((each) => nameOf(each) === name && namespaceOf(each) === group.namespace);
    const missing = unmetNeeds(needsOf(group, options.notSimulated.containers), lookup).map((text) => ({
      where: group.title,
      text,
      isFinal: false,
    }));
    const isWorker = (group.spec.runtimeClassName ?? options.runtime) === 'worker';
    const containers = isWorker ? containersOf({ spec: group.spec } as Pod) : [];
    return [
      ...containers.map((each) => surveyContainer(cluster, group, each, lookup)),
      { ...nothing, obstacles: missing },
    ];
  });
  const byName = new Map(surveys.flatMap((each) => each.differences).map((each) => [each.name, each]));
  return { obstacles: surveys.flatMap((each) => each.obstacles), differences: [...byName.values()], pods };
}

function surveyContainer({ inspection }: Cluster, group: PodGroup, container: Container, lookup: Lookup): Survey {
  const { images, notSimulated, simulatedSeed } = inspection.options;
  const { name, image = '', command = [], args = [], workingDir = '', volumeMounts = [] } = container;
  if (notSimulated.containers?.includes(name)) return nothing;
  const env = variablesOf(container, lookup);
  const expand = (word: string): string =>
    word.replace(/\$\$|\$\((\w+)\)/g, (whole, key?: string) =>
      key === undefined ? '$' : (env.findLast((each) => each.name === key)?.value ?? whole),
    );
  const checked = {
    image,
    env,
    command: command.map(expand),
    args: args.map(expand),
    workingDirectory: workingDir,
    hostname: name,
    privileges: privilegesOf(container, { spec: group.spec } as Pod),
    mounts: volumeMounts.map(({ mountPath }) => mountPath),
    files: mountedFiles(container, group, lookup),
    execs: notSimulated.exec?.includes(name) ? [] : execsOf(container),
  };
  const { checkContainer } = labAdditions.get('a test with worker pods');
  const { refusals, problems, differences } = unscoped(() => checkContainer(checked, images, simulatedSeed !== null));
  const where = `${group.title}, container ${name}`;
  const obstacles = [
    ...refusals.map((text) => ({ where, text, isFinal: group.hasPods })),
    ...problems.map((text) => ({ where, text, isFinal: false })),
  ];
  return { obstacles, differences };
}
