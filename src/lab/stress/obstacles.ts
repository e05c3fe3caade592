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
import { expand } from '../../kubernetes/kinds/pod/variable-references.ts';
import { unscoped } from '../../platform/nodejs/scopes/scope.ts';
import { attempt } from '../common/attempt.ts';
import { labAdditions } from '../common/lab-additions.ts';
import { fleetingDataOf, lostDataTexts } from './core/lost-data.ts';
import {
  emptySurvey,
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
import type { PodCrashes } from './pod-crashes.ts';
import { volumeObstacles } from './volume-obstacles.ts';

/** Finds nothing if the API does not respond. */
export async function surveyPods(cluster: Cluster): Promise<PodSurvey> {
  const { options, observer } = cluster.inspection;
  if (!options.kubernetes || hasFakeContainers(options)) return { ...emptySurvey, pods: [] };
  const listed = await attempt(async () => {
    const manifests = await listManifests(cluster);
    const groups = podGroupsOf(manifests);
    const kinds = [...new Set(groups.flatMap((group) => needsOf(group)).map(({ kind }) => kind))];
    const listOf = async (kind: NeededKind): Promise<[NeededKind, readonly NeededObject[]]> => [
      kind,
      await observer.api.list<NeededObject>(`${kind.toLowerCase()}s`, { namespace: '' }),
    ];
    const objects = new Map(await Promise.all(kinds.map(listOf)));
    return { pods: manifests.pods, groups, objects, ofVolumes: await volumeObstacles(groups, observer.api) };
  });
  if (listed.type !== 'done') return { ...emptySurvey, pods: [] };
  const { pods, groups, objects, ofVolumes } = listed.value;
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
      { ...emptySurvey, obstacles: missing },
    ];
  });
  const byName = new Map(surveys.flatMap((each) => each.differences).map((each) => [each.name, each]));
  const obstacles = [...surveys.flatMap((each) => each.obstacles), ...ofVolumes];
  return { obstacles, differences: [...byName.values()], fleeting: surveys.flatMap((each) => each.fleeting), pods };
}

/** Resolves with a line for each database that has lost its data since the survey. */
export async function lostData(cluster: Cluster, { fleeting }: Survey, ends: PodCrashes): Promise<readonly string[]> {
  if (fleeting.length === 0) return [];
  const pods = await attempt(() => cluster.inspection.observer.api.list<Pod>('pods', { namespace: '' }));
  const present = pods.type === 'done' ? pods.value : fleeting.flatMap((each) => each.pods);
  return lostDataTexts(fleeting, present, (pod, container) => ends.hasEnded(pod, container));
}

function surveyContainer({ inspection }: Cluster, group: PodGroup, container: Container, lookup: Lookup): Survey {
  const { images, notSimulated, simulatedSeed } = inspection.options;
  const { name, image = '', command = [], args = [], workingDir = '', volumeMounts = [] } = container;
  if (notSimulated.containers?.includes(name)) return emptySurvey;
  const env = variablesOf(container, lookup);
  const expanded = (word: string): string => expand(word, (key) => env.findLast((each) => each.name === key)?.value);
  const checked = {
    image,
    env,
    command: command.map(expanded),
    args: args.map(expanded),
    workingDirectory: workingDir,
    hostname: name,
    privileges: privilegesOf(container, { spec: group.spec } as Pod),
    mounts: volumeMounts.map(({ mountPath }) => mountPath),
    files: mountedFiles(container, group, lookup),
    execs: notSimulated.exec?.includes(name) ? [] : execsOf(container),
  };
  const { checkContainer } = labAdditions.get('a test with worker pods');
  const { refusals, problems, differences, data } = unscoped(() =>
    checkContainer(checked, images, simulatedSeed !== null),
  );
  const where = `${group.title}, container ${name}`;
  const obstacles = [
    ...refusals.map((text) => ({ where, text, isFinal: group.pods.length > 0 })),
    ...problems.map((text) => ({ where, text, isFinal: false })),
  ];
  return { obstacles, differences, fleeting: data === undefined ? [] : fleetingDataOf(data, container, group) };
}
