/**
 * Computes the options that the CLI saves for a named cluster, so that its next `threemaster start` needs no flags.
 * They combine the flags of this start with the saved options of the last one and the defaults. A transient option,
 * such as `--port`, applies to one start only.
 */
import { resolve } from 'node:path';
import { type MasterGroup, mastersOf } from '../cluster/options/core/control-plane.ts';
import { collect, type NamesWith, type Rows } from '../cluster/options/core/row.ts';
import { startOptions } from '../cluster/options/core/table.ts';
import { clusterWideOptions } from '../cluster/options/join-options.ts';
import type { StartRequest } from './core/start-request.ts';

type Transient = NamesWith<typeof startOptions, { flag: { isTransient: true } }>;
type Defaults = Required<Pick<StartRequest, 'masters' | 'nodes' | 'profile'>>;
type Kept = Omit<StartRequest, Transient | 'join' | 'dataDirectory' | 'kubeconfigFile'>;

/**
 * Paths are absolute. An option that was removed is absent, and so are newer options in files of earlier versions. A
 * config file can add any option of the library.
 */
export type SavedOptions = Defaults & { readonly [Name in keyof Kept]?: NonNullable<Kept[Name]> } & {
  /** The API of the cluster that this machine has joined. Absent if it has started the cluster. */
  readonly joined?: string;
  readonly controlPlane?: readonly MasterGroup[];
  /** Null if the data is lost when the process ends. */
  readonly dataDirectory: string | null;
  readonly kubeconfigFile: string | null;
};

export const defaults = collect(startOptions, ({ flag }) => flag?.default) as Defaults;

type Values = Readonly<Record<string, unknown>>;

/** Returns the options of the command line. Missing ones come from the last start, or else from the defaults. */
export function savedOptions(request: StartRequest, earlier: SavedOptions | undefined): SavedOptions {
  const before = inherited(request, earlier);
  const chosen: Values = {
    ...defaults,
    ...before,
    ...resetNodes(request, before),
    ...withAbsolutePaths(startOptions, request),
  };
  const kept = collect(startOptions, (row, name) => {
    const isRemoved = chosen[name] === null || chosen[name] === '' || (chosen[name] === false && row.default === false);
    return isRemoved || row.flag?.isTransient ? undefined : chosen[name];
  });
  const masters = request.masters ?? mastersOf(kept).length;
  const server = request.join?.server ?? earlier?.joined;
  const joined = server === undefined ? {} : { joined: server };
  return { dataDirectory: null, kubeconfigFile: null, ...joined, ...kept, masters } as SavedOptions;
}

/** Returns the default number of nodes if this start turns Kubernetes on or off. */
function resetNodes({ kubernetes }: StartRequest, before: Values | undefined): Values {
  if (kubernetes === false) return { nodes: 0 };
  return kubernetes === true && before?.['kubernetes'] === false ? { nodes: defaults.nodes } : {};
}

/** Returns the options of the last start that apply to this one. */
function inherited({ join, config }: StartRequest, earlier: SavedOptions | undefined): Values | undefined {
  if (join !== undefined) return ownOptions(earlier);
  if (config === undefined || earlier === undefined) return earlier;
  // A file describes the whole cluster. But if it does not say where the data is, the data must not be left behind.
  const { dataDirectory, etcd, kubeconfigFile } = earlier;
  return { dataDirectory, etcd, kubeconfigFile };
}

/** Returns the options with which a machine joins: its earlier ones, without those that the cluster decides. */
function ownOptions(earlier: SavedOptions | undefined): Values {
  // The runtime of a cluster that this machine has started does not apply to one that it joins.
  const decided = new Set([...clusterWideOptions, ...(earlier?.joined === undefined ? ['runtime'] : [])]);
  const own = Object.entries(earlier ?? {}).filter(([name]) => !decided.has(name));
  return { masters: startOptions.masters.default, nodes: startOptions.nodes.default, ...Object.fromEntries(own) };
}

/** Returns the options that apply to this start only. */
export function transientOptions(request: StartRequest): Pick<StartRequest, Transient> {
  return collect(startOptions, ({ flag }, name) => (flag?.isTransient ? (request as Values)[name] : undefined));
}

function withAbsolutePaths(rows: Rows, values: Values): Values {
  return collect(rows, ({ isPath, fieldFlags }, name) => {
    const value = values[name];
    if (!value) return value;
    if (fieldFlags !== undefined) return { ...value, ...withAbsolutePaths(fieldFlags, value as Values) };
    if (!isPath) return value;
    return Array.isArray(value) ? value.map(absolute) : absolute(value);
  });
}

/** A config file can have a manifest in the place of its path. */
function absolute(value: unknown): unknown {
  return typeof value === 'string' && !value.includes('\n') ? resolve(value) : value;
}

/** Returns whether the objects of a cluster outlive its process. */
export function keepsObjects({ dataDirectory, etcd, joined }: SavedOptions): boolean {
  return dataDirectory !== null || etcd !== undefined || joined !== undefined;
}
