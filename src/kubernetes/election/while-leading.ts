/**
 * Runs work in only one actor at a time. The built-in controllers, the scheduler and the controllers of users take part
 * in their leader elections with it. The work gets a fence, which is a fencing token for its writes.
 */

import { BehaviorSubject, EMPTY, ignoreElements, merge, type Observable, of, switchMap, tap } from 'rxjs';
import { mark } from '../../base/marks.ts';
import { hasShortcut } from '../../base/shortcuts.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { pathOnMember } from '../../runtime/actor/address.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import type { Input } from '../../runtime/actor/input.ts';
import { actorAt } from '../../runtime/actor/protocol.ts';
import { newUid } from '../api/uid.ts';
import type { ApiServerClient } from '../client/api-client.ts';
import type { Fence } from '../protocol/apiserver.ts';
import { type DeathWatchProtocol, type DeathWatchRef, deathWatches$ } from './death-watch.ts';
import { recordElection } from './election-event.ts';
import type { LeaderSettings } from './leader-settings.ts';
import { type Candidacy, leadership$, resignedReason } from './leadership.ts';
import { type LeaseEvent, leaseLeadership$ } from './lease-leadership.ts';
import { LeaseLock } from './lease-lock.ts';
import { mirrorLeadership } from './lease-mirror.ts';

type Effects = Effect | readonly Effect[];

export interface LedTask {
  /** The leader's work, for log messages, such as `controllers`. */
  readonly task: string;
  /** The Lease in kube-system that shows users and tools who leads. */
  readonly leaseName: string;
  /** Whether the corresponding Kubernetes component releases that Lease when it is stopped. */
  readonly releasesLease: boolean;
  readonly client: ApiServerClient;
}

/** What a candidate does at each turn of its campaign. */
export interface CampaignHandlers {
  /** Returns the work of one term. */
  readonly lead: (fence: Fence) => Observable<Effects>;
  /** Takes the current fence, and null when it is lost. */
  readonly onFence: (fence: Fence | null) => void;
  /** Is called after the candidate has resigned, or has lost a Lease. It is no candidate any more. */
  readonly ended: (end: 'lost' | 'resigned') => Observable<Effects>;
}

const exit: Effects = [{ type: 'log', level: 'warn', message: 'leader election lost, exiting' }, { type: 'exit' }];

/**
 * Runs the result of `lead` while this candidate leads. Stops the actor after the candidate has resigned, and lets it
 * exit when it has lost a Lease. The candidates are the actors at the same path of each master, and have the names of
 * the masters.
 */
export function whileLeading$(
  candidacy: Candidacy,
  led: LedTask & { readonly inputs$: Observable<Input<DeathWatchProtocol>> },
  context: StreamContext<LeaderSettings>,
  lead: CampaignHandlers['lead'],
): Observable<Effects> {
  const fence$ = new BehaviorSubject<Fence | null>(null);
  const pathOf = (master: string): DeathWatchRef => actorAt(pathOnMember(context.self.path, master));
  const led$ = campaign$({ ...candidacy, pathOf, needsSoundLinks: true }, led, context, {
    lead,
    onFence: (fence) => fence$.next(fence),
    ended: (end) => of<Effects>(end === 'lost' ? exit : { type: 'stop' }),
  });
  return merge(deathWatches$(led.inputs$, fence$), led$);
}

/** Takes part in an election as the profile demands: in the store, with a Lease as a copy, or through the Lease. */
export function campaign$(
  candidacy: Candidacy,
  led: LedTask,
  context: StreamContext<LeaderSettings>,
  { lead, onFence, ended }: CampaignHandlers,
): Observable<Effects> {
  const { task } = led;
  const isInStore = hasShortcut(context.args, 'earlyTakeover');
  const identity = isInStore ? candidacy.name : `${candidacy.name}_${newUid(context.random)}`;
  const rules = { releases: led.releasesLease, isFenced: context.args.isUnfenced !== true };
  const events$: Observable<LeaseEvent> = isInStore
    ? leadership$(candidacy, context)
    : leaseLeadership$(
        { ...candidacy, needsSoundLinks: false },
        lockOf(identity, candidacy, led, context),
        rules,
        context,
      );
  return events$.pipe(
    tap((event) => onFence(event.type === 'elected' ? event.fence : null)),
    switchMap((event): Observable<Effects> => {
      switch (event.type) {
        case 'elected': {
          mark('roleTaken');
          const { fence } = event;
          const fields = { candidate: candidacy.name, createRevision: fence.createRevision };
          const elected: Effect = { type: 'log', level: 'info', message: `elected to run the ${task}`, fields };
          const mirrored$ = isInStore ? mirror$(candidacy, led, context, fence) : EMPTY;
          const recorded$ = context.run$(() => recordElection(led.leaseName, identity, led.client, context));
          return merge(of(elected), lead(fence), mirrored$, recorded$.pipe(ignoreElements()));
        }
        case 'deposed': {
          if (event.reason !== resignedReason) mark('roleLost');
          const { reason } = event;
          const level = reason === resignedReason ? 'info' : 'warn';
          return of<Effect>({ type: 'log', level, message: `stopped running the ${task}`, fields: { reason } });
        }
        case 'following': {
          const fields = { leader: event.leader };
          return of<Effect>({ type: 'log', level: 'debug', message: `another candidate runs the ${task}`, fields });
        }
        case 'lost':
        case 'resigned':
          return ended(event.type);
      }
    }),
  );
}

function lockOf(
  holder: string,
  { ttlSeconds }: Candidacy,
  { leaseName, client }: LedTask,
  context: StreamContext,
): LeaseLock {
  const { now, random } = context;
  return new LeaseLock({ name: leaseName, holder, leaseSeconds: ttlSeconds, client, now, random });
}

function mirror$(
  { name: holder, ttlSeconds: leaseSeconds }: Candidacy,
  { leaseName, client }: LedTask,
  { run$, now }: StreamContext,
  fence: Fence,
): Observable<never> {
  const leadership = { name: leaseName, holder, leaseSeconds, acquiredWallMs: now().wallMs, fence };
  return run$(() => mirrorLeadership(leadership, client, () => now().wallMs)).pipe(ignoreElements());
}
