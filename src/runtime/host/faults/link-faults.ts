/**
 * Decides which messages between actors are dropped, delayed, duplicated or reordered. A fault rule names two ends and
 * one direction, where an end is a member (a machine of the cluster) or an actor's path. The decisions use a seeded
 * Random, and the sender's `Transport` carries them out. Without rules, the check is one comparison.
 */

import type { Random } from '../../../base/random.ts';
import { isWithin, memberOf } from '../../actor/address.ts';
import { retransmissionMs } from '../../actor/limits.ts';
import type { Refusal } from './host-faults.ts';
import { RuleIndex } from './rule-index.ts';
import { StreamLags } from './stream-lags.ts';

export interface FaultRule {
  /** A member or a path. `*` stands for every other member. Both ends can be components of one member. */
  readonly from: string;
  readonly to: string;
  /** Members and paths that are excluded from `*`. */
  readonly except?: readonly string[];
  /** The probability that a message is lost, from 0 to 1. With 1, this is a one-way partition. */
  readonly drop?: number;
  readonly delayMinMs?: number;
  readonly delayMaxMs?: number;
  /** The probability that a tell is duplicated. */
  readonly duplicate?: number;
  /** The probability that a tell can be reordered. */
  readonly reorder?: number;
}

/** A rule as hosts get it. */
export interface PlacedRule extends FaultRule {
  /** The kind of fault that it is a part of, if that cuts links. */
  readonly fault?: 'partition' | 'isolate' | undefined;
  /** The member of each spawned actor that lives on one. */
  readonly homes?: Readonly<Record<string, string>>;
  /** Between the components of these members, a message that the rule drops by chance is sent again, as by TCP. */
  readonly tcpMembers?: readonly string[];
}

export interface Disturbance {
  readonly copies: 0 | 1 | 2;
  readonly delayMs: number;
  /** If false, later messages of the same pair wait for this one. */
  readonly reorder: boolean;
  /** The rule that has dropped the message. */
  readonly rule?: PlacedRule;
}

/** The largest delay of a reordered message, during which others can overtake it. */
const reorderDelayMaxMs = 10;

export const undisturbed: Disturbance = { copies: 1, delayMs: 0, reorder: false };

/** Decides what happens to each message that leaves a host. */
export class FaultPlane {
  readonly #random: Random;
  readonly lags: StreamLags;
  refusals: readonly Refusal[] = [];
  #rules: readonly FaultRule[] = [];
  #index = new RuleIndex<FaultRule>([]);

  constructor(random: Random) {
    this.#random = random;
    this.lags = new StreamLags(random);
  }

  /** See Random.reseed. */
  reseed(seed: number): void {
    this.#random.reseed(seed);
  }

  get rules(): readonly FaultRule[] {
    return this.#rules;
  }

  setRules(rules: readonly FaultRule[]): void {
    this.#rules = rules;
    this.#index = new RuleIndex(rules);
  }

  /** Decides about one message. `datagram` is true for a tell, which can also be duplicated and reordered. */
  judge(from: string, to: string, datagram: boolean): Disturbance {
    if (this.#rules.length === 0) return undisturbed;
    let delayMs = 0;
    let copies: 1 | 2 = 1;
    let reorder = false;
    for (const rule of this.#index.candidates(from, to)) {
      if (!applies(rule, from, to)) continue;
      if (rule.drop !== undefined && this.#random.chance(rule.drop)) {
        if (rule.drop === 1 || !usesTcp(rule, from, to)) return { copies: 0, delayMs: 0, reorder: false, rule };
        delayMs += this.#retransmissions(rule.drop) * retransmissionMs;
      }
      delayMs += this.#delay(rule);
      if (!datagram) continue;
      if (rule.duplicate !== undefined && this.#random.chance(rule.duplicate)) copies = 2;
      if (rule.reorder !== undefined && this.#random.chance(rule.reorder)) {
        reorder = true;
        delayMs += reorderDelayMaxMs * this.#random.fraction();
      }
    }
    return delayMs === 0 && copies === 1 && !reorder ? undisturbed : { copies, delayMs, reorder };
  }

  /** Returns the refusal of a request that arrives for an actor, or undefined. */
  refusalOf(path: string, request: unknown): Refusal | undefined {
    if (this.refusals.length === 0) return undefined;
    const { verb = '' } = (request ?? {}) as { readonly verb?: string };
    return this.refusals.find(
      ({ of, verbs, chance }) => of === path && verbs.includes(verb) && this.#random.chance(chance),
    );
  }

  /** Returns whether all messages from one end to the other are lost. */
  isCut(from: string, to: string): boolean {
    return isCut(this.#index.candidates(from, to), from, to);
  }

  /** Returns how often a packet that was lost has to be sent again. */
  #retransmissions(drop: number): number {
    return 1 + Math.floor(Math.log(1 - this.#random.fraction()) / Math.log(drop));
  }

  #delay(rule: FaultRule): number {
    const minMs = rule.delayMinMs ?? 0;
    const maxMs = rule.delayMaxMs ?? minMs;
    return maxMs === 0 ? 0 : minMs + (maxMs - minMs) * this.#random.fraction();
  }
}

/** Returns whether rules drop all messages from one end to the other. */
export function isCut(rules: readonly FaultRule[], from: string, to: string): boolean {
  return rules.some((rule) => rule.drop === 1 && applies(rule, from, to));
}

function usesTcp({ tcpMembers }: PlacedRule, from: string, to: string): boolean {
  return tcpMembers !== undefined && tcpMembers.includes(memberOf(from)) && tcpMembers.includes(memberOf(to));
}

function applies(rule: PlacedRule, from: string, to: string): boolean {
  const sender = effectivePathOf(rule, from);
  const receiver = effectivePathOf(rule, to);
  if (memberOf(sender) === memberOf(receiver) && !separates(rule, sender, receiver)) return false;
  return matchesEnd(rule, rule.from, sender) && matchesEnd(rule, rule.to, receiver);
}

/** Within a member, a rule applies only to messages that enter or leave one of its ends. */
function separates({ from, to }: FaultRule, sender: string, receiver: string): boolean {
  return isWithin(sender, from) !== isWithin(receiver, from) || isWithin(sender, to) !== isWithin(receiver, to);
}

/** A spawned actor and its children count as the member on which it lives, unless the rule names them. */
function effectivePathOf({ homes, from, to, except }: PlacedRule, path: string): string {
  if (homes === undefined || !Object.hasOwn(homes, memberOf(path))) return path;
  const isNamed = isWithin(path, from) || isWithin(path, to) || except?.some((scope) => isWithin(path, scope));
  return isNamed ? path : (homes[memberOf(path)] ?? path);
}

function matchesEnd({ except }: FaultRule, end: string, path: string): boolean {
  if (end !== '*') return isWithin(path, end);
  return except === undefined || !except.some((scope) => isWithin(path, scope));
}
