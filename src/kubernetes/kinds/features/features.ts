/**
 * What an API server emulates: a release of Kubernetes, and the state of each feature gate. The rules of kinds receive
 * it as their last argument. Models component-base featuregate and compatibility.
 */
import { must } from '../../../base/assert.ts';
import { featureGateTable, newestMinor, oldestMinor } from '../tables/feature-gates.ts';

export type FeatureGate = keyof typeof featureGateTable;

/** The flags of kube-apiserver that decide the features. They are plain data; check-settings.ts checks them. */
export interface FeatureSettings {
  /** The release whose APIs and default feature gates the API server has, such as `1.34`. Default: `binaryVersion`. */
  readonly emulatedVersion?: string;
  /** The release of kube-apiserver that `/version` names as its own. Default: the newest one. */
  readonly binaryVersion?: string;
  /** Feature gates by name. `AllAlpha` and `AllBeta` stand for all gates of a stage that are not named. */
  readonly featureGates?: Readonly<Record<string, boolean>>;
  /**
   * APIs that are turned on or off. A key is `GROUP/VERSION`, `GROUP/VERSION/RESOURCE`, `api/all`, `api/ga`, `api/beta`
   * or `api/alpha`.
   */
  readonly runtimeConfig?: Readonly<Record<string, boolean>>;
  /** Containers cannot be privileged. */
  readonly refusesPrivileged?: boolean;
}

export interface GateState {
  /** `Alpha`, `Beta`, `GA` or `Deprecated`. */
  readonly stage: string;
  readonly isOnByDefault: boolean;
  readonly isLocked: boolean;
}

export class Features {
  /** The minor number of the emulated release: 34 for 1.34. */
  readonly minor: number;
  readonly binaryMinor: number;
  readonly allowsPrivileged: boolean;
  readonly #chosen: Readonly<Record<string, boolean>>;
  /** The gates that were asked for. Most threads need only a few. */
  readonly #known = new Map<FeatureGate, boolean>();

  constructor({ emulatedVersion, binaryVersion, featureGates = {}, refusesPrivileged }: FeatureSettings = {}) {
    this.binaryMinor = binaryVersion === undefined ? newestMinor : must(parseMinor(binaryVersion), binaryVersion);
    this.minor = emulatedVersion === undefined ? this.binaryMinor : must(parseMinor(emulatedVersion), emulatedVersion);
    this.allowsPrivileged = refusesPrivileged !== true;
    this.#chosen = featureGates;
  }

  isEnabled(gate: FeatureGate): boolean {
    let isOn = this.#known.get(gate);
    if (isOn === undefined) {
      const state = gateState(gate, this.minor);
      isOn = state !== null && (this.#chosen[gate] ?? this.#chosen[`All${state.stage}`] ?? state.isOnByDefault);
      this.#known.set(gate, isOn);
    }
    return isOn;
  }
}

/** The features of the newest release with its default gates. */
export const defaultFeatures: Features = new Features();

/** The releases that can be emulated, the oldest first. */
export const emulatedVersions: readonly string[] = Array.from(
  { length: newestMinor - oldestMinor + 1 },
  (_, index) => `1.${oldestMinor + index}`,
);

/** Returns 34 for `1.34`, or undefined if the text is not a release that can be emulated. */
export function parseMinor(version: string): number | undefined {
  return emulatedVersions.includes(version) ? Number(version.slice(2)) : undefined;
}

export function isFeatureGate(name: string): name is FeatureGate {
  return Object.hasOwn(featureGateTable, name);
}

/** Returns the state of a gate in a release, or null if the gate came later. */
export function gateState(gate: FeatureGate, minor: number): GateState | null {
  const text = must(featureGateTable[gate].split(',')[minor - oldestMinor], `release 1.${minor}`);
  const [stage = '', position, lock] = text.split(' ');
  return stage === '-' ? null : { stage, isOnByDefault: position === 'on', isLocked: lock !== undefined };
}
