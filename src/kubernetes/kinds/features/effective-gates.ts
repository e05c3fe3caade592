/** The feature gates that change what an API server does here. Users are notified if they set another one. */
import { type FeatureGate, type FeatureSettings, Features, isFeatureGate } from './features.ts';
import { fieldGates } from './gated-fields.ts';
import { gatedResources } from './served-registry.ts';

/** The gates that rules ask for, besides those of fields and resources. A test compares this list with the sources. */
const ruleGates: readonly FeatureGate[] = [
  'APIServerIdentity',
  'ClearingNominatedNodeNameAfterBinding',
  'CrossNamespaceVolumeDataSource',
  'HPAScaleToZero',
  'MatchLabelKeysInPodTopologySpreadSelectorMerge',
  'MutablePVNodeAffinity',
  'MutablePodResourcesForSuspendedJobs',
  'MutableSchedulingDirectivesForSuspendedJobs',
  'MutatingAdmissionPolicy',
  'PodTopologyLabelsAdmission',
  'RelaxedServiceNameValidation',
  'RestartAllContainersOnContainerExits',
  'SELinuxMount',
  'StrictIPCIDRValidation',
  'TaintTolerationComparisonOperators',
  'UserNamespacesHostNetworkSupport',
  'WatchList',
];

export function effectiveGates(): ReadonlySet<string> {
  return new Set([...ruleGates, ...fieldGates(), ...gatedResources.values(), 'AllAlpha', 'AllBeta']);
}

/** Returns the gates that are set against their default and have no effect, as `NAME=true` or `NAME=false`. */
export function ineffectiveGates(settings: FeatureSettings): readonly string[] {
  const effective = effectiveGates();
  const defaults = new Features({ ...settings, featureGates: {} });
  return Object.entries(settings.featureGates ?? {})
    .filter(([name, isOn]) => !effective.has(name) && !(isFeatureGate(name) && defaults.isEnabled(name) === isOn))
    .map(([name, isOn]) => `${name}=${isOn}`);
}
