/**
 * The scheduler of one master. It takes part in the election. While it leads, it assigns pods to nodes (scheduling.ts).
 */

import { map, merge, type Observable, of, Subject, switchMap, take, takeUntil } from 'rxjs';
import type { SchedulerArgs } from '../../src/cluster/actor-args/scheduler.ts';
import { compileProfiles, limitsOf } from '../../src/control-plane/scheduler/compile-profiles.ts';
import { SchedulerConfigurationError } from '../../src/control-plane/scheduler/configuration.ts';
import { schedulerLimits } from '../../src/control-plane/scheduler/limits.ts';
import { type ImportedModule, registryWith } from '../../src/control-plane/scheduler/registry.ts';
import type { DeathWatchProtocol } from '../../src/kubernetes/election/death-watch.ts';
import { whileLeading$ } from '../../src/kubernetes/election/while-leading.ts';
import { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { Actor } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { eventsOf, ofType } from '../../src/runtime/actor/inputs.ts';
import type { ModulesEvent } from '../../src/runtime/ports/modules-port.ts';
import { schedule$ } from './scheduling.ts';

/** The events of the ports of a scheduler. */
interface SchedulerEvents {
  readonly modules: ModulesEvent;
}

const credentials = { type: 'component', user: 'system:kube-scheduler', groups: ['system:masters'] } as const;

export const schedulerActor: Actor<SchedulerArgs, DeathWatchProtocol, SchedulerEvents> = (inputs$, context) => {
  const { args, args$ } = context;
  const { configuration = {}, modules = [], withoutShortcuts = [] } = args;
  const servers$ = args$.pipe(map(({ apiServers }) => apiServers));
  const api = new ApiConnection(
    { servers$, credentials, userAgent: 'kube-scheduler/v1.36.0', withoutShortcuts },
    context,
  );
  const limits = { ...schedulerLimits, ...limitsOf(configuration), ...args.limits };
  const thrown$ = new Subject<Effect>();
  const refusals$ = new Subject<string>();
  const stop$ = inputs$.pipe(ofType('stop'));

  const imported$ = modules.length === 0 ? of([]) : importedBy(eventsOf(inputs$, 'modules'));
  /**
   * Fails with a SchedulerConfigurationError, which ends the actor. So the configuration must be checked before the
   * start.
   */
  const profiles$ = imported$.pipe(
    map((imported) => {
      const registry = registryWith(imported, (...thrown) => thrown$.next(reportOf(...thrown)));
      return compileProfiles(configuration, registry);
    }),
  );
  const candidacy = {
    key: args.electionKey,
    name: args.candidate,
    ttlSeconds: args.leaseSeconds,
    replicas$: args$.pipe(map(({ replicas }) => replicas)),
    refusals$,
    resign$: stop$,
  };
  const led = { task: 'scheduler', leaseName: 'kube-scheduler', releasesLease: true, client: api.client, inputs$ };
  const scheduled$ = profiles$.pipe(
    switchMap((profiles) =>
      whileLeading$(candidacy, led, context, (fence) =>
        schedule$({ api, fence, limits, profiles, refusals$ }, context),
      ),
    ),
  );
  const stoppedEarly$ = stop$.pipe(
    takeUntil(imported$),
    map((): Effect => ({ type: 'stop' })),
  );
  return merge(api.upkeep$, thrown$, scheduled$, stoppedEarly$);
};

function importedBy(events$: Observable<ModulesEvent>): Observable<readonly ImportedModule[]> {
  return events$.pipe(
    map((event) => {
      if (event.type === 'imported') return event.modules;
      throw new SchedulerConfigurationError(`${event.url} cannot be imported: ${event.message}`);
    }),
    take(1),
  );
}

function reportOf(plugin: string, point: string, error: unknown): Effect {
  const fields = { plugin, point, error: error instanceof Error ? (error.stack ?? error.message) : String(error) };
  return { type: 'log', level: 'warn', message: 'a plugin threw', fields };
}
