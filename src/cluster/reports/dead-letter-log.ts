/**
 * Counts the dead letters (messages that could not be delivered) of all threads, and reports them as events and log
 * entries: the first ones at once, and later ones together once a second.
 */
import { memberOf } from '../../runtime/actor/address.ts';
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import { type CountedLetter, type DeadLetterReason, LetterCounts } from '../../runtime/host/delivery/dead-letters.ts';
import type { Reports } from './reports.ts';

const intervalMs = 1_000;
/** The log gets this many lines in an interval, and one for the rest. */
const linesMax = 5;
/** The receivers that have a count of their own. The ones with the oldest dead letters are forgotten first. */
const receiversMax = 50_000;

const builtInMember = /^((master|node)-\d+|balancer|registry|machine|main)$/;

const explanations: Partial<Record<DeadLetterReason, string>> = {
  noSuchActor: 'no actor runs at that path',
  noRoute: 'no actor runs at that path',
  mailboxFull: 'the mailbox is full',
  actorEnded: 'the actor ended with them in its mailbox',
  unhandled: 'the actor has no handler for them',
  displaced: 'newer messages replaced them',
};

export class DeadLetterLog {
  readonly #fabric: FabricClock;
  readonly #reports: Reports;
  readonly #isSpawned: (name: string) => boolean;
  readonly #byReceiver = new Map<string, number>();
  readonly #unreported = new LetterCounts();
  #total = 0;
  /** Null outside of an interval. */
  #cancelInterval: (() => void) | null = null;

  constructor(fabric: FabricClock, reports: Reports, isSpawned: (name: string) => boolean) {
    this.#isSpawned = isSpawned;
    this.#fabric = fabric;
    this.#reports = reports;
  }

  get total(): number {
    return this.#total;
  }

  /** Returns the number of dead letters that were addressed to a path. */
  countOf(path: string): number {
    return this.#byReceiver.get(path) ?? 0;
  }

  /** Takes over the counts of `former`, when this cluster is a fork of its cluster. */
  restoreFrom(former: DeadLetterLog): void {
    this.#total = former.#total;
    for (const [path, count] of former.#byReceiver) this.#byReceiver.set(path, count);
  }

  take(letters: readonly CountedLetter[]): void {
    for (const letter of letters) if (!this.#isPartOfFailover(letter)) this.#count(letter);
    if (this.#cancelInterval === null) this.#beginInterval();
  }

  /** Reports the rest, because the cluster stops. */
  close(): void {
    this.#cancelInterval?.();
    this.#report(this.#unreported.take());
  }

  /** Messages to components that are down are how the cluster notices a failure, and their senders retry. */
  #isPartOfFailover({ to, reason }: CountedLetter): boolean {
    return reason !== 'mailboxFull' && builtInMember.test(memberOf(to)) && !this.#isSpawned(memberOf(to));
  }

  #count(letter: CountedLetter): void {
    const count = this.countOf(letter.to) + letter.count;
    this.#total += letter.count;
    this.#byReceiver.delete(letter.to);
    this.#byReceiver.set(letter.to, count);
    if (this.#byReceiver.size > receiversMax) this.#byReceiver.delete(this.#byReceiver.keys().next().value ?? '');
    this.#unreported.add(letter, letter.count);
  }

  #beginInterval(): void {
    const letters = this.#unreported.take();
    this.#cancelInterval =
      letters.length === 0 ? null : this.#fabric.inBackground(intervalMs, () => this.#beginInterval());
    this.#report(letters);
  }

  #report(letters: readonly CountedLetter[]): void {
    const wallMs = this.#fabric.wallMs();
    for (const { to, from, type: messageType, reason, count } of letters)
      this.#reports.emit({ type: 'deadLetters', wallMs, to, from, messageType, reason, count });
    const sorted = letters.toSorted((one, other) => other.count - one.count);
    for (const { to, from, type: messageType, reason, count } of sorted.slice(0, linesMax)) {
      const why = explanations[reason] === undefined ? '' : `: ${explanations[reason]}`;
      this.#warn(`${amountOf(count)} to ${to}${why}`, { to, from, messageType, reason, count });
    }
    const count = sorted.slice(linesMax).reduce((sum, letter) => sum + letter.count, 0);
    if (count > 0) this.#warn(`${amountOf(count)} besides these`, { count });
  }

  #warn(message: string, fields: Readonly<Record<string, unknown>>): void {
    this.#reports.log('dead-letters', 'warn', message, fields);
  }
}

function amountOf(count: number): string {
  return count === 1 ? '1 dead letter' : `${count} dead letters`;
}
