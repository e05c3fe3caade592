/** Checks that the options of masters fit each other, and the rest of the cluster. */
import { checkFeatureSettings } from '../../kubernetes/kinds/features/check-settings.ts';
import { hasPart, type MasterOptions, type MasterPart, needsVote, sizeProblem } from './core/control-plane.ts';
import type { CheckedOptions } from './options.ts';
import { needsKubernetes } from './without-kubernetes.ts';

/** Returns what is wrong with one master, or null. */
export function masterProblem(master: MasterOptions, options: CheckedOptions): string | null {
  const { apiServer, etcd } = options;
  const { parts, replicas, emulatedVersion } = master;
  if (!options.kubernetes && parts?.join() !== 'store') return needsKubernetes('a master with other parts than store');
  if (etcd !== null && (parts !== undefined || replicas !== undefined))
    return 'with an external etcd, the masters have no store of their own: omit parts and replicas';
  if (!neededParts(options).some((part) => hasPart(master, part)))
    return `a master has only ${parts?.join(' and ')}, which this cluster does not run`;
  if (replicas === 'own' && !(hasPart(master, 'store') && hasPart(master, 'apiserver')))
    return `replicas 'own' needs the parts store and apiserver, but the master has ${parts?.join(', ')}`;
  return emulatedVersion === undefined ? null : checkFeatureSettings({ ...apiServer.flags, emulatedVersion });
}

/** Returns the parts that at least one master must have. */
export function neededParts(options: CheckedOptions): readonly MasterPart[] {
  const { controllers, scheduler } = options;
  const parts: MasterPart[] = isStoreOnly(options) ? ['store'] : ['store', 'apiserver'];
  if (controllers.length > 0) parts.push('controllers');
  if (scheduler !== null) parts.push('scheduler');
  return parts;
}

/**
 * Returns whether the cluster needs no API server. With Kubernetes, that is only so for a simulated cluster in which
 * nothing is a client of the API.
 */
function isStoreOnly(options: CheckedOptions): boolean {
  const { simulatedSeed, controlPlane, nodes, nodeGroups, controllers, scheduler, loadBalancer } = options;
  if (!options.kubernetes) return true;
  const hasClients = nodes + nodeGroups.length + controllers.length > 0 || scheduler !== null || loadBalancer !== null;
  if (simulatedSeed === null || hasClients || options.serveFaultPlans) return false;
  return !controlPlane.some((master) => hasPart(master, 'apiserver'));
}

/** Returns what is wrong with the masters of a new cluster, or null. */
export function controlPlaneProblem(options: CheckedOptions): string | null {
  const { controlPlane } = options;
  const missing = neededParts(options).find((part) => !controlPlane.some((master) => hasPart(master, part)));
  const problems = [
    sizeProblem(controlPlane),
    missing === undefined ? null : `no master has the part ${missing}: add it to a group${remedies[missing] ?? ''}`,
    ...controlPlane.map((master) => masterProblem(master, options)),
  ];
  return problems.find((problem) => problem !== null)?.replace(/^/, 'controlPlane: ') ?? null;
}

/** Returns why the cluster cannot work until one of its learners is promoted, or null. */
export function learnersProblem(options: CheckedOptions): string | null {
  const { controlPlane, learners, timing } = options;
  const stores = controlPlane.flatMap((master, index) => (hasPart(master, 'store') ? [index] : []));
  const isWorking = (part: MasterPart): boolean =>
    controlPlane.some(
      (master, index) =>
        hasPart(master, part) && !(stores.includes(index, stores.length - learners) && needsVote(timing, master, part)),
    );
  const missing = neededParts(options).find((part) => !isWorking(part));
  if (missing === undefined) return null;
  return `only learners have the part ${missing}, and a learner refuses the requests of its API server: add the part to a voter, or set replicas: 'all'`;
}

const remedies: Readonly<Partial<Record<MasterPart, string>>> = {
  controllers: ', or set controllers: []',
  scheduler: ', or set scheduler: false',
};
