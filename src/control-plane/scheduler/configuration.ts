/**
 * The configuration of a scheduler, in the form of KubeSchedulerConfiguration v1: profiles with their plugins at each
 * extension point, weights and arguments. It is plain data, which `compileProfiles` checks.
 * Models k8s.io/kube-scheduler/config/v1 types.go.
 */
import { anything, type Check, exactFields, listOf, number, object, text } from '../../base/argument-checks.ts';

export interface PluginReference {
  readonly name: string;
  /** For plugins that score: 1 to 100. */
  readonly weight?: number;
}

/** Changes to the plugins of one point; a disabled name `*` means all of them. */
export interface PluginSet {
  readonly enabled?: readonly PluginReference[];
  readonly disabled?: readonly PluginReference[];
}

/**
 * The extension points in a configuration. PreFilter and Filter are one point here, and so are PreScore and Score;
 * `multiPoint` stands for all points.
 */
const configurablePoints = [
  'multiPoint',
  'queueSort',
  'preEnqueue',
  'filter',
  'postFilter',
  'score',
  'reserve',
  'permit',
  'preBind',
  'bind',
  'postBind',
] as const;
export type ConfigurablePoint = (typeof configurablePoints)[number];

export interface ProfileConfiguration {
  /** The name for spec.schedulerName of pods; default `default-scheduler`. */
  readonly schedulerName?: string;
  /**
   * The percentage of nodes that have to be found feasible before scoring, 1 to 100. With 0 it depends on the size of
   * the cluster.
   */
  readonly percentageOfNodesToScore?: number;
  readonly plugins?: Readonly<Partial<Record<ConfigurablePoint, PluginSet>>>;
  readonly pluginConfig?: readonly { readonly name: string; readonly args: Readonly<Record<string, unknown>> }[];
}

export interface SchedulerConfiguration {
  readonly apiVersion?: 'kubescheduler.config.k8s.io/v1';
  readonly kind?: 'KubeSchedulerConfiguration';
  /** Default: one, with the default plugins. */
  readonly profiles?: readonly ProfileConfiguration[];
  readonly percentageOfNodesToScore?: number;
  readonly podInitialBackoffSeconds?: number;
  readonly podMaxBackoffSeconds?: number;
}

const references = listOf(exactFields({ name: text() }, { weight: number }));
const pluginSet = exactFields({}, { enabled: references, disabled: references });
const profile = exactFields(
  {},
  {
    schedulerName: text(),
    percentageOfNodesToScore: number,
    plugins: exactFields({}, Object.fromEntries(configurablePoints.map((point) => [point, pluginSet]))),
    pluginConfig: listOf(exactFields({ name: text() }, { args: object() })),
  },
);

/** Checks the names and types of the fields. */
export const configurationShape: Check = exactFields(
  {},
  {
    apiVersion: anything,
    kind: anything,
    profiles: listOf(profile, 'a list of at least one'),
    percentageOfNodesToScore: number,
    podInitialBackoffSeconds: number,
    podMaxBackoffSeconds: number,
  },
);

/** The configuration is invalid. The message has one line and says what is allowed. */
export class SchedulerConfigurationError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'SchedulerConfigurationError';
  }
}
