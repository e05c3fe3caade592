/**
 * Tracks the store replicas that refuse to start because their logs are damaged or missing, so that votes or
 * acknowledged writes may be lost, and tells the user what to do about it. The cluster continues if the other replicas
 * are a majority. These replicas are not restarted automatically. It also tracks those that a failed disk has stopped.
 */

import { BehaviorSubject, filter, firstValueFrom, map } from 'rxjs';
import { inSequence, quoted, type Shell } from '../../base/shell-word.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import type { LogEntry } from '../../runtime/host/cell.ts';
import { isStoreReport, refusalMessage, type StoreRefusal, stopMessage } from '../../store/protocol/store.ts';
import { areMajority } from '../../store/replica/member-plan.ts';
import { olderCopyReason, type Remains } from '../../store/replica/replica-start.ts';
import { WaitTimeoutError } from '../api/wait-timeout-error.ts';
import { ClusterOptionsError } from '../options/options.ts';
import type { MemberList } from '../topology/member-list.ts';

/** Describes how much of the log can be kept. The replica may have lost more entries than are known. */
function extentOf({ keptIndex, lostEntries }: Remains): string {
  if (lostEntries === 0)
    return `every known entry of the log, up to ${keptIndex}; a missing or truncated file can have had more`;
  return `the log up to entry ${keptIndex}; at least ${lostEntries} later ${lostEntries === 1 ? 'entry is' : 'entries are'} lost`;
}

export class Refusals {
  readonly #cluster: string;
  readonly #dataDirectory: string | null;
  /** The shell for which advice is written. */
  readonly #shell: Shell;
  readonly #roster: MemberList;
  readonly #refused = new Map<string, StoreRefusal>();
  /** Replicas that have stopped because of their disks, with the reason. */
  readonly #stopped = new Map<string, string>();
  /** Emits at each subscription, and whenever a replica refuses or stops. */
  readonly #changed$ = new BehaviorSubject<void>(undefined);

  constructor(cluster: string, roster: MemberList, dataDirectory: string | null = null, shell: Shell = 'sh') {
    this.#shell = shell;
    this.#dataDirectory = dataDirectory;
    this.#cluster = cluster;
    this.#roster = roster;
  }

  /**
   * Awaits `start`, and rejects with the cause if so many replicas have refused or stopped that the others are no
   * majority. It rejects at once if that is certain, and otherwise only when `start` has timed out.
   */
  failIfUnstartable<Result>(start: () => Promise<Result>): Promise<Result> {
    const problemNow = (): string | null => this.#problem() ?? this.#diskProblem();
    const problems$ = this.#changed$.pipe(
      filter(() => !this.#isMajorityPossible()),
      map(problemNow),
      filter((problem) => problem !== null),
    );
    const refused = firstValueFrom(problems$).then((problem): never => {
      throw new ClusterOptionsError(problem);
    });
    const started = start().catch((cause: unknown): never => {
      const problem = cause instanceof WaitTimeoutError ? problemNow() : null;
      throw problem === null ? cause : new ClusterOptionsError(problem, { cause });
    });
    return Promise.race([refused, started]);
  }

  /** Processes a log entry. Returns whether the entry says that a replica does not start. */
  take(entry: LogEntry): boolean {
    if (isStoreReport(entry, stopMessage)) this.#stopped.set(memberOf(entry.actor), entry.fields.error);
    else if (isStoreReport(entry, refusalMessage)) this.#refused.set(memberOf(entry.actor), entry.fields);
    else return false;
    this.#changed$.next();
    return entry.message === refusalMessage;
  }

  /** Returns the masters whose replicas have stopped or refused to start. */
  #absent(): string[] {
    return [...this.#stopped.keys(), ...this.#refused.keys()];
  }

  /**
   * Returns whether the replicas that run can be a majority. The roster learns of a promotion or a removal after the
   * store does, so a vote that is in doubt counts if its replica runs, and not otherwise.
   */
  #isMajorityPossible(): boolean {
    const absent = this.#absent();
    const isAbsent = (name: string): boolean => absent.includes(name);
    const mayVote = this.#roster.replicas().filter((name) => this.#roster.phaseOf(name) !== 'joining');
    return mayVote.filter((name) => !isAbsent(name)).length > this.#roster.voters().filter(isAbsent).length;
  }

  /** Returns whether the replicas with a vote are still a majority without these, as far as the roster knows. */
  #hasMajorityWithout(absent: readonly string[]): boolean {
    const withoutVote = new Set([...this.#roster.in('joining'), ...this.#roster.learners()]);
    const voters = this.#roster.replicas().filter((name) => !withoutVote.has(name));
    const running = voters.filter((name) => !absent.includes(name));
    return areMajority(running, { voters });
  }

  /** Returns the failures of disks if they leave no majority, and otherwise null. */
  #diskProblem(): string | null {
    const failures = this.diskFailures();
    return failures.length === 0 || this.#hasMajorityWithout(this.#absent()) ? null : failures.join('; ');
  }

  /** Returns the reason for each of these masters whose replica has stopped because of its disk. */
  diskFailures(masters: readonly string[] = this.#roster.replicas()): string[] {
    return masters
      .filter((master) => this.#stopped.has(master) && !this.#refused.has(master))
      .map((master) => `the store of ${master} has stopped, because its disk has failed: ${this.#stopped.get(master)}`);
  }

  /** In a fork, copies the state of `former`, which belongs to the original cluster. */
  restoreFrom(former: Refusals): void {
    for (const [master, refusal] of former.#refused) this.#refused.set(master, refusal);
    for (const [master, reason] of former.#stopped) this.#stopped.set(master, reason);
  }

  /** Returns the masters whose replicas do not start. */
  masters(): string[] {
    return [...this.#refused.keys()];
  }

  /** Forgets that a replica has refused or stopped, because it is started again. */
  forget(master: string): void {
    this.#refused.delete(master);
    this.#stopped.delete(master);
  }

  /** Returns why the store cannot run, and what the user can do. Returns null if enough replicas can start. */
  #problem(): string | null {
    const replicas = this.#roster.replicas();
    const refused = replicas.filter((name) => this.#refused.has(name));
    if (refused.length === 0 || this.#hasMajorityWithout(refused)) return null;
    const damage = refused.map((name) => this.#describe(name)).join('; ');
    const backup =
      'restore a backup with `threemaster snapshot restore`, or use a copy of the whole data directory. Both lack the later writes';
    if (replicas.length > 1) {
      return `too few of the ${replicas.length} masters can start: ${damage}. Do not put back older copies of single files or folders. ${this.#recovery()}. If no log is left, ${backup}`;
    }
    const { remains = null, reason } = this.#refused.get(refused[0] as string) ?? {};
    if (reason === olderCopyReason) return `${damage}. Nothing was changed. ${this.#recovery()}`;
    const remedy = `${damage}. Nothing was changed. You can ${backup}`;
    if (remains === null) return remedy;
    // The command repeats the data directory, because the CLI does not save the options of a first start that fails.
    const folder = this.#dataDirectory === null ? '' : ` --data-dir ${quoted(this.#dataDirectory, this.#shell)}`;
    const command = `threemaster start --name ${this.#cluster} --cut-damaged-log${folder}`;
    return `${remedy}. Or continue with what can be salvaged (${extentOf(remains)}): ${command}`;
  }

  #recovery(): string {
    const start = 'To continue from the newest remaining log,';
    if (this.#dataDirectory === null) return `${start} use: threemaster recover --name ${this.#cluster}`;
    return `${start} stop the cluster and use \`threemaster recover --data-dir ${quoted(this.#dataDirectory, this.#shell)}\``;
  }

  /** Returns a string for each replica that does not start. It says what the user can do. */
  advice(): string[] {
    const problem = this.#problem();
    if (problem !== null) return [problem];
    const name = `--name ${this.#cluster}`;
    const replicas = this.#roster.replicas();
    const refused = replicas.filter((master) => this.#refused.has(master));
    return [
      ...refused.map(
        (master) =>
          `${this.#describe(master)}. The cluster runs without this replica; replace the master with: ${inSequence(`threemaster remove-master ${master} ${name}`, `threemaster add-master ${name}`, this.#shell)}`,
      ),
      ...replicas.flatMap((master) =>
        this.diskFailures([master]).map(
          (failure) => `${failure}. When the disk works again: threemaster restart ${master} ${name}`,
        ),
      ),
    ];
  }

  #describe(master: string): string {
    const refusal = this.#refused.get(master);
    return `the store of ${master} does not start: ${refusal?.file}: ${refusal?.reason}`;
  }
}
