/**
 * Decides which built-in resources an API server serves: by the emulated release, `--runtime-config` and the feature
 * gates. Models apiserver pkg/server/resourceconfig and pkg/server/deleted_kinds.go.
 */
import { apiVersionOf, stabilityOf } from '../../api/group-version.ts';
import { builtInRegistry, KindRegistry, type ResourceInfo } from '../registry.ts';
import { type FeatureGate, type FeatureSettings, Features } from './features.ts';
import { introducedIn, isRemovedIn } from './lifecycle.ts';

/** The resources and subresources that are served only while a gate is on. */
export const gatedResources: ReadonlyMap<string, FeatureGate> = new Map([
  ['clustertrustbundles', 'ClusterTrustBundle'],
  ['podcertificaterequests', 'PodCertificateRequest'],
  ['podgroups', 'GenericWorkload'],
  ['pods/resize', 'InPlacePodVerticalScaling'],
  ['resourcepoolstatusrequests', 'DRAResourcePoolStatus'],
  ['storageversionmigrations', 'StorageVersionMigrator'],
  ['workloads', 'GenericWorkload'],
]);

/** Groups that other servers serve in Kubernetes. The flags of kube-apiserver do not reach them. */
const foreignGroups: ReadonlySet<string> = new Set(['metrics.k8s.io']);

/**
 * Returns the resources that an API server with these settings serves, in the order of discovery. `isAlone` leaves out
 * the groups of other servers.
 */
export function servedRegistry(settings: FeatureSettings = {}, isAlone = false): KindRegistry {
  const features = new Features(settings);
  const isGateOn = (name: string): boolean => {
    const gate = gatedResources.get(name);
    return gate === undefined || features.isEnabled(gate);
  };
  const isServed = (info: ResourceInfo): boolean =>
    isConfigured(info, settings.runtimeConfig ?? {}) &&
    introducedIn(info) <= features.minor &&
    !isRemovedIn(info, features.minor) &&
    isGateOn(info.resource);
  return new KindRegistry(
    builtInRegistry({ includesUnstable: true })
      .resources.filter((info) => (foreignGroups.has(info.group) ? !isAlone : isServed(info)))
      .map((info) => ({
        ...info,
        subresources: info.subresources.filter(({ name }) => isGateOn(`${info.resource}/${name}`)),
      })),
  );
}

/** Returns the keys of `--runtime-config` that name the version of a resource. The core group has three names. */
export function versionKeys(info: ResourceInfo): readonly string[] {
  return info.group === '' ? [info.version, `/${info.version}`, `api/${info.version}`] : [apiVersionOf(info)];
}

/** The most specific key decides. As in Kubernetes, alpha and beta versions are off by default. */
function isConfigured(info: ResourceInfo, config: Readonly<Record<string, boolean>>): boolean {
  const stability = stabilityOf(info.version);
  const keys = [
    `${info.group}/${info.version}/${info.resource}`,
    ...versionKeys(info),
    `api/${stability === 'stable' ? 'ga' : stability}`,
    'api/all',
  ];
  return keys.map((key) => config[key]).find((isOn) => isOn !== undefined) ?? stability === 'stable';
}
