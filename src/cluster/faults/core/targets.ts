/**
 * Parses the targets in a fault plan, such as `leader/store` or `30% of nodes`, into a `TargetChoice`, and resolves
 * such a choice to members when the fault begins.
 */

import type { Random } from '../../../base/random.ts';
import {
  formatLabelSelector,
  type LabelSelector,
  matchesLabels,
} from '../../../kubernetes/api/selectors/label-selector.ts';
import { describePods, type PodChoice, podsPattern, readPodChoice, type Share } from './pod-targets.ts';
import { readSelector } from './selector.ts';

type Group = 'master' | 'node' | 'follower' | 'client' | 'actor' | 'child';

/** One text of a FaultTarget. `part` is a part of each chosen member, such as `store`, or empty. */
export type TargetChoice =
  | { readonly type: 'name'; readonly name: string }
  /** A spawned actor or one of its descendants, which need not exist when the plan begins. */
  | { readonly type: 'actor'; readonly actor: string }
  /** The member that the `when` of the step is about. */
  | { readonly type: 'concerned'; readonly part: string }
  | { readonly type: 'site'; readonly name: string }
  /** One master or site after another, with a fault for each. See turns.ts. */
  | { readonly type: 'each'; readonly of: 'master' | 'site'; readonly part: string }
  /**
   * Pods that are chosen by a selector. A pod that is named has the type `name` instead, because `pod/NAME` can also be
   * the child of a spawned actor `pod`.
   */
  | { readonly type: 'pods'; readonly pods: PodChoice }
  | { readonly type: 'leader'; readonly of: 'store' | 'controllers' | 'scheduler'; readonly part: string }
  | {
      readonly type: 'some';
      readonly of: Group;
      readonly share: Share;
      readonly part: string;
      /** Only nodes with these labels. Null for all members of the group. */
      readonly labels: LabelSelector | null;
    };

/** What a choice depends on, besides the names of members. */
export interface Needs {
  readonly leaders: boolean;
  readonly labels: boolean;
}

/** The members and leaders at the time when a fault begins. */
export interface Membership {
  readonly masters: readonly string[];
  readonly nodes: readonly string[];
  /** The parts that masters were built without, such as `master-0/apiserver`. */
  readonly lacking?: readonly string[];
  /** The clients in the program that can be paused by themselves. */
  readonly clients: readonly string[];
  /** The spawned actors. */
  readonly actors?: readonly string[];
  /** The running descendants of spawned actors, sorted by path. */
  readonly children?: readonly string[];
  /** The labels of each node. Empty if no choice depends on them. */
  readonly labels: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** The names of the pods among which each choice of pods can choose. */
  readonly pods?: ReadonlyMap<PodChoice, readonly string[]>;
  /** The members of each site, and the name of its clients if it has some. */
  readonly sites?: ReadonlyMap<string, readonly string[]>;
  /** The leaders. Null for a role without a leader. */
  readonly leaders: {
    readonly store: string | null;
    readonly controllers: string | null;
    readonly scheduler: string | null;
  };
}

export type Chosen =
  { readonly type: 'chosen'; readonly names: readonly string[] } | { readonly type: 'nobody'; readonly reason: string };

const segment = '[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?';
const part = `(?:/(${segment}(?:/${segment})*))?`;
const leaderForm = new RegExp(`^(?:(controllers|scheduler) )?leader${part}$`);
const oneForm = new RegExp(`^(?:(random|every) (master|node|follower|client|actor|child)|(follower))${part}$`);
const shareForm = new RegExp(`^(?:([1-9]\\d?|100)%|(majority)) of (master|node|follower|client|actor)s${part}$`);
const labelledForm = new RegExp(
  `^((?:(?:random|every) node|(?:(?:[1-9]\\d?|100)%|majority) of nodes)(?:/[^ ]+)?) with (.+)$`,
);
const concernedForm = new RegExp(`^that member${part}$`);
const siteForm = /^site (\S+)$/;
const eachForm = new RegExp(`^each (?:master${part}|(site))$`);
const actorForm = /^actor (\S+)$/;
const nameForm = new RegExp(`^${segment}(?:/${segment})*$`);

/** The forms of a target, for the JSON schema. */
export const targetPattern = [
  leaderForm,
  oneForm,
  shareForm,
  labelledForm,
  concernedForm,
  siteForm,
  eachForm,
  actorForm,
  nameForm,
]
  .map(({ source }) => `(?:${source})`)
  .concat(podsPattern)
  .join('|');

/** Parses a target. Returns undefined if the text is not a target. */
export function readTarget(text: string): TargetChoice | undefined {
  const leading = leaderForm.exec(text);
  if (leading !== null) {
    return {
      type: 'leader',
      of: (leading[1] as 'controllers' | 'scheduler' | undefined) ?? 'store',
      part: leading[2] ?? '',
    };
  }
  const one = oneForm.exec(text);
  if (one !== null) {
    const of = (one[2] ?? one[3]) as Group;
    return { type: 'some', of, share: one[1] === 'every' ? 1 : 'one', part: one[4] ?? '', labels: null };
  }
  const share = shareForm.exec(text);
  if (share !== null) {
    const size = share[2] === undefined ? Number(share[1]) / 100 : 'majority';
    return { type: 'some', of: share[3] as Group, share: size, part: share[4] ?? '', labels: null };
  }
  const labelled = labelledForm.exec(text);
  if (labelled !== null) {
    const [, all = '', selector = ''] = labelled;
    const choice = readTarget(all);
    const labels = readSelector(selector);
    return choice?.type !== 'some' || labels === undefined ? undefined : { ...choice, labels };
  }
  const concerned = concernedForm.exec(text);
  if (concerned !== null) return { type: 'concerned', part: concerned[1] ?? '' };
  const [, site] = siteForm.exec(text) ?? [];
  if (site !== undefined) return { type: 'site', name: site };
  const each = eachForm.exec(text);
  if (each !== null) return { type: 'each', of: each[2] === undefined ? 'master' : 'site', part: each[1] ?? '' };
  const [, actor] = actorForm.exec(text) ?? [];
  if (actor !== undefined) return { type: 'actor', actor };
  const pods = readPodChoice(text);
  if (pods !== undefined) return pods.name === undefined ? { type: 'pods', pods } : { type: 'name', name: text };
  return nameForm.test(text) ? { type: 'name', name: text } : undefined;
}

export function needsOf(choices: readonly TargetChoice[]): Needs {
  return {
    leaders: choices.some((choice) => choice.type === 'leader' || (choice.type === 'some' && choice.of === 'follower')),
    labels: choices.some((choice) => choice.type === 'some' && choice.labels !== null),
  };
}

/** Chooses members. No member is chosen twice. Members in `taken` are chosen only by name or as leaders. */
export function chooseTargets(
  choices: readonly TargetChoice[],
  membership: Membership,
  random: Random,
  taken: readonly string[] = [],
): Chosen {
  const names: string[] = [];
  for (const choice of choices) {
    const chosen = chooseOne(choice, membership, [...taken, ...names], random);
    if (chosen.length === 0) return { type: 'nobody', reason: reasonOf(choice) };
    names.push(...chosen.filter((name) => !names.includes(name)));
  }
  return { type: 'chosen', names };
}

function chooseOne(
  choice: TargetChoice,
  membership: Membership,
  taken: readonly string[],
  random: Random,
): readonly string[] {
  if (choice.type === 'name') return [choice.name];
  if (choice.type === 'concerned' || choice.type === 'each') return [];
  if (choice.type === 'site') return membership.sites?.get(choice.name) ?? [];
  if (choice.type === 'pods') {
    const all = membership.pods?.get(choice.pods) ?? [];
    const untaken = all.filter((name) => !taken.includes(name));
    return takeShare(untaken, choice.pods.share, all.length, random);
  }
  if (choice.type === 'actor')
    return [membership.actors, membership.children].some((all) => all?.includes(choice.actor)) ? [choice.actor] : [];
  const withPart = (name: string): string => (choice.part === '' ? name : `${name}/${choice.part}`);
  if (choice.type === 'leader') {
    const leader = membership.leaders[choice.of];
    return leader === null ? [] : [withPart(leader)];
  }
  const group = groupOf(choice.of, choice.labels, membership)
    .map(withPart)
    .filter((name) => !membership.lacking?.includes(name));
  const free = group.filter((name) => !taken.includes(name));
  return takeShare(free, choice.share, group.length, random);
}

function groupOf(group: Group, selector: LabelSelector | null, membership: Membership): readonly string[] {
  const { masters, nodes, clients, labels, leaders, lacking = [] } = membership;
  if (selector !== null) return nodes.filter((name) => matchesLabels(selector, labels.get(name) ?? {}));
  if (group === 'client') return clients;
  if (group === 'actor') return membership.actors ?? [];
  if (group === 'child') return membership.children ?? [];
  if (group === 'node') return nodes;
  return group === 'master'
    ? masters
    : masters.filter((name) => name !== leaders.store && !lacking.includes(`${name}/store`));
}

/** Chooses some of `free`: a share of a group that has `size` members. */
export function takeShare<Member>(
  free: readonly Member[],
  share: Share,
  size: number,
  random: Random,
): readonly Member[] {
  return share === 1 ? free : random.shuffle(free).slice(0, countOf(share, size));
}

function countOf(share: Share, all: number): number {
  if (share === 'one') return 1;
  return share === 'majority' ? Math.floor(all / 2) + 1 : Math.ceil(all * share);
}

function reasonOf(choice: TargetChoice): string {
  if (choice.type === 'leader')
    return choice.of === 'store' ? 'the store has no leader' : `no master leads the ${choice.of}`;
  if (choice.type === 'name') return `there is no ${choice.name}`;
  if (choice.type === 'concerned') return 'the trigger of the step refers to no member';
  if (choice.type === 'site') return `no member is in the site ${choice.name}`;
  if (choice.type === 'pods') return `there are no running ${describePods(choice.pods)} to choose from`;
  if (choice.type === 'actor') return `no actor ${choice.actor} was spawned`;
  const labelled =
    choice.type === 'each' || choice.labels === null ? '' : ` with ${formatLabelSelector(choice.labels)}`;
  return `there is no ${choice.of}${labelled} to choose from`;
}
