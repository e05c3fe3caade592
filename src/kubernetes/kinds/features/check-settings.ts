/**
 * Checks the emulated version, the feature gates and the runtime config. Each function returns what is wrong, in the
 * words of kube-apiserver, or null.
 */
import { apiVersionOf } from '../../api/group-version.ts';
import { builtInRegistry } from '../registry.ts';
import { emulatedVersions, type FeatureSettings, Features, gateState, isFeatureGate, parseMinor } from './features.ts';
import { deprecatedVersions, introducedIn } from './lifecycle.ts';
import { versionKeys } from './served-registry.ts';

/** Names that kube-apiserver accepts besides those of its list: stages, gates of client-go, and other spellings. */
const unlistedGates: ReadonlySet<string> = words(`
  AllAlpha AllBeta AtomicFIFO ClientsAllowCARotation ClientsAllowCBOR ClientsAllowTLSCacheGC ClientsPreferCBOR
  CustomCPUCFSQuotaPeriod InOrderInformers InOrderInformersBatchProcess InformerResourceVersion
  RuntimeClassInImageCriApi UnlockWhileProcessingFIFO WatchListClient
`);

/** Gates of kube-apiserver 1.34 that the newest release has removed. None of them decides about a field. */
const removedGates: ReadonlySet<string> = words(`
  AllowServiceLBStatusOnNonLB CSIMigrationPortworx ComponentSLIs CronJobsScheduledAnnotation HonorPVReclaimPolicy
  InPlacePodVerticalScalingAllocatedStatus InTreePluginPortworxUnregister LoadBalancerIPMode MemoryManager
  PodIndexLabel ProbeHostPodSecurityStandards ServiceTrafficDistribution SizeMemoryBackedVolumes
  StatefulSetAutoDeletePVC StrictCostEnforcementForVAP StrictCostEnforcementForWebhooks
  StructuredAuthorizationConfiguration TopologyAwareHints UserNamespacesPodSecurityStandards
  WatchFromStorageWithoutResourceVersion
`);

const stageKeys: ReadonlySet<string> = words('api/all api/ga api/beta api/alpha api/legacy');

/** Checks all settings, and how they fit together. */
export function checkFeatureSettings(settings: FeatureSettings): string | null {
  const problem = checkVersions(settings);
  if (problem !== null) return problem;
  const features = new Features(settings);
  const problems = [
    ...Object.entries(settings.featureGates ?? {}).map(([name, isOn]) => checkGate(name, isOn, features)),
    ...Object.entries(settings.runtimeConfig ?? {}).map(([key, isOn]) => checkApi(key, isOn, features)),
    isAllOff(settings) ? 'invalid runtime-config with only api/all=false' : null,
  ];
  return problems.find((each) => each !== null) ?? null;
}

function checkVersions({ emulatedVersion, binaryVersion }: FeatureSettings): string | null {
  if (binaryVersion !== undefined && parseMinor(binaryVersion) === undefined) {
    return `the version of Kubernetes must be one of ${emulatedVersions.join(', ')}, not ${binaryVersion}`;
  }
  const possible = emulatedVersions.filter((version) => binaryVersion === undefined || version <= binaryVersion);
  if (emulatedVersion === undefined || possible.includes(emulatedVersion)) return null;
  if (/^\d+\.\d+\.\d+$/.test(emulatedVersion)) return `patch version not allowed, got: kube=${emulatedVersion}`;
  return `emulation version ${emulatedVersion} is not between [${possible[0]}, ${possible.at(-1)}]`;
}

function checkGate(name: string, isOn: boolean, { minor, binaryMinor }: Features): string | null {
  if (!isFeatureGate(name)) {
    const isFormer = removedGates.has(name) && `1.${binaryMinor}` !== emulatedVersions.at(-1);
    return unlistedGates.has(name) || isFormer ? null : `unrecognized feature gate: ${name}`;
  }
  const state = gateState(name, minor);
  const refusal = `cannot set feature gate ${name} to ${isOn}, feature is`;
  if (state === null) return `${refusal} PreAlpha at emulated version 1.${minor}`;
  return state.isLocked && isOn !== state.isOnByDefault ? `${refusal} locked to ${state.isOnByDefault}` : null;
}

function checkApi(key: string, isOn: boolean, { minor }: Features): string | null {
  const { resources } = builtInRegistry({ includesUnstable: true });
  if (stageKeys.has(key) || resources.some((info) => info.group === '' && versionKeys(info).includes(key))) return null;
  const [group = '', version, resource, ...rest] = key.split('/');
  if (version === undefined || rest.length > 0) return `runtime-config invalid key ${key}`;
  const known = [...resources, ...deprecatedVersions()].filter((each) => each.group === group);
  const name = apiVersionOf({ group, version });
  if (known.length === 0) return `unknown api groups ${name}`;
  if (!known.some((each) => each.version === version)) return `group version ${name} that has not been registered`;
  if (resource !== undefined && resource !== resource.toLowerCase()) {
    return `invalid key ${key}: group/version/resource and resource is always lowercase plural, not "${resource}"`;
  }
  const named = resources.filter(
    (info) => apiVersionOf(info) === name && (resource ?? info.resource) === info.resource,
  );
  if (!isOn || named.length === 0 || named.some((info) => introducedIn(info) <= minor)) return null;
  return `cannot enable ${key} in runtime-config because it is introduced after the current version 1.${minor}`;
}

function isAllOff({ runtimeConfig = {} }: FeatureSettings): boolean {
  return runtimeConfig['api/all'] === false && Object.keys(runtimeConfig).length === 1;
}

function words(text: string): ReadonlySet<string> {
  return new Set(text.trim().split(/\s+/));
}
