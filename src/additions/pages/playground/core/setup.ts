/**
 * The settings that the user of the playground can choose for its simulated cluster, and their conversion to the
 * options of `Cluster.start`.
 */
import {
  type Check,
  exactFields,
  oneOf,
  textMatching,
  trueOrFalse,
  wholeNumber,
} from '../../../../base/argument-checks.ts';
import { type MasterGroup, mastersMax } from '../../../../cluster/options/core/control-plane.ts';
import { playgroundNodesMax } from './limits.ts';

const layouts = ['stacked', 'external', 'arbiter'] as const;
const profiles = ['fast', 'kubernetes'] as const;
const readModes = ['readIndex', 'lease', 'local'] as const;

export interface Setup {
  readonly seed: number;
  /** The masters with a replica of the store. */
  readonly masters: number;
  readonly nodes: number;
  /** `external` has the other parts on two more masters. With `arbiter`, the last master has only a store. */
  readonly layout: (typeof layouts)[number];
  readonly profile: (typeof profiles)[number];
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly readMode: (typeof readModes)[number];
  /** Absent for the value of the profile. */
  readonly heartbeatMs?: number;
  readonly electionTimeoutMs?: number;
  readonly emulatedVersion?: string;
}

export const defaultSetup: Setup = {
  seed: 1,
  masters: 3,
  nodes: 3,
  layout: 'stacked',
  profile: 'fast',
  preVote: true,
  checkQuorum: true,
  readMode: 'readIndex',
};

export const setupCheck: Check = exactFields(
  {
    seed: wholeNumber(0, Number.MAX_SAFE_INTEGER),
    masters: wholeNumber(1, mastersMax),
    nodes: wholeNumber(0, playgroundNodesMax),
    layout: oneOf(...layouts),
    profile: oneOf(...profiles),
    preVote: trueOrFalse,
    checkQuorum: trueOrFalse,
    readMode: oneOf(...readModes),
  },
  {
    heartbeatMs: wholeNumber(1, 60_000),
    electionTimeoutMs: wholeNumber(1, 600_000),
    emulatedVersion: textMatching(/^\d+\.\d+$/, 'a release such as 1.35'),
  },
);

/** Returns the options of `Cluster.start`, without those that have their default. */
export function optionsOf(setup: Setup) {
  const { seed, masters, nodes, layout, profile, preVote, checkQuorum, readMode, emulatedVersion } = setup;
  const { heartbeatMs, electionTimeoutMs } = setup;
  const timing = {
    ...(heartbeatMs !== undefined && { heartbeatMs }),
    ...(electionTimeoutMs !== undefined && { electionTimeoutMs }),
  };
  return {
    ...(layout === 'stacked' ? { masters } : { controlPlane: groupsOf(layout, masters) }),
    nodes,
    ...(profile !== 'fast' && { profile }),
    ...(!preVote && { preVote }),
    ...(!checkQuorum && { checkQuorum }),
    ...(readMode !== 'readIndex' && { readMode }),
    ...(Object.keys(timing).length > 0 && { timing }),
    ...(emulatedVersion !== undefined && { emulatedVersion }),
    simulated: { seed },
  };
}

function groupsOf(layout: 'external' | 'arbiter', masters: number): MasterGroup[] {
  if (layout === 'arbiter') return masters === 1 ? [{ count: 1 }] : [{ count: masters - 1 }, { parts: ['store'] }];
  return [
    { count: masters, parts: ['store'] },
    { count: 2, parts: ['apiserver', 'controllers', 'scheduler'] },
  ];
}
