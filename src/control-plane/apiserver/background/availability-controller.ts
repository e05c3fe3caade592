/**
 * Keeps the `Available` condition of APIServices up to date. It probes an extension API server when its APIService, its
 * Service or its endpoints change, and periodically. Every API server runs this controller, with at most one check (a
 * flow) at a time for each APIService.
 */

import { backoffMs } from '../../../base/backoff.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { labelsOf } from '../../../kubernetes/api/object-meta.ts';
import type { ApiService } from '../../../kubernetes/kinds/apiservice/strategy.ts';
import { serviceNameLabel } from '../../../kubernetes/kinds/endpointslice/labels.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { FlowEnd, FlowRunner } from '../../../runtime/actor/flow-runner.ts';
import type { CacheEntry } from '../objects/cache/cache-entry.ts';
import type { CacheEvent } from '../objects/cache/watch-cache.ts';
import { requestTimeoutMs } from '../objects/limits.ts';
import type { StoredResource } from '../objects/storage/stored-resource.ts';
import type { RequestEnvironment } from '../requests/environment.ts';
import { type CheckResult, checkAvailability } from '../requests/extensions/availability-check.ts';
import { discoverySignal } from '../requests/extensions/discovered-resources.ts';
import { extensionProbeMs, extensionRetryMs } from '../requests/extensions/limits.ts';
import { extensionOf } from '../requests/extensions/registered-extensions.ts';

const timerPrefix = 'extension:';

export class AvailabilityController {
  readonly #environment: RequestEnvironment;
  readonly #runner: FlowRunner;
  readonly #services: StoredResource;
  readonly #slices: StoredResource;
  /** The names of the servers for which a flow runs, and whether something has changed since the flow began. */
  readonly #busy = new Map<string, boolean>();
  readonly #failures = new Map<string, number>();

  constructor(environment: RequestEnvironment, runner: FlowRunner) {
    this.#environment = environment;
    this.#runner = runner;
    const stored = (group: string, resource: string): StoredResource =>
      environment.catalog.mustServe({ group, version: 'v1', resource }).stored;
    this.#services = stored('', 'services');
    this.#slices = stored('discovery.k8s.io', 'endpointslices');
  }

  /** Handles the changes that the cache has just applied. */
  observe(changes: readonly CacheEvent[]): readonly Effect[] {
    const names = new Set(changes.flatMap((change) => this.#concerned(change)));
    return [...names].flatMap((name) => this.#checkAvailability(name));
  }

  /** Checks all servers after the cache has been filled again. */
  work(): readonly Effect[] {
    return this.#environment.extensions.registered.registrations().flatMap(({ name }) => this.#checkAvailability(name));
  }

  /** Handles a timer; returns null if the timer belongs to another part. */
  timer(key: string): readonly Effect[] | null {
    return key.startsWith(timerPrefix) ? this.#checkAvailability(key.slice(timerPrefix.length)) : null;
  }

  /** Returns the names of the APIServices that a change concerns. */
  #concerned({ entry, previous }: CacheEvent): readonly string[] {
    const changed = (entry ?? previous) as CacheEntry;
    const { registered } = this.#environment.extensions;
    if (changed.stored === registered.stored) {
      return hasMoved(entry, previous) || this.#isNew(entry) ? [changed.name] : [];
    }
    if (changed.stored !== this.#services && changed.stored !== this.#slices) return [];
    const registrations = registered.registrations();
    if (registrations.length === 0) return [];
    const service = changed.stored === this.#services ? changed.name : labelsOf(changed.object)[serviceNameLabel];
    return registrations
      .filter((each) => each.service.name === service && each.service.namespace === changed.namespace)
      .map(({ name }) => name);
  }

  /**
   * Returns whether another API server has marked the APIService available, while this API server has no current
   * discovery information for it.
   */
  #isNew(entry: CacheEntry | null): boolean {
    const extension = entry === null ? undefined : extensionOf(entry.object as ApiService);
    return extension?.isAvailable === true && this.#environment.extensions.discovered.of(extension).isStale;
  }

  #checkAvailability(name: string): readonly Effect[] {
    if (this.#busy.has(name)) {
      this.#busy.set(name, true);
      return [];
    }
    this.#busy.set(name, false);
    return this.#runner.start(checkAvailability(this.#environment, name), requestTimeoutMs, (end) => {
      const isOutdated = this.#busy.get(name) === true;
      this.#busy.delete(name);
      const signals = this.#runner.signal(discoverySignal);
      const examined = end.type === 'returned' ? end.result : 'unavailable';
      return [
        ...logOf(name, end),
        ...signals,
        ...(isOutdated ? this.#checkAvailability(name) : this.#wait(name, examined)),
      ];
    }).effects;
  }

  #wait(name: string, examined: CheckResult): readonly Effect[] {
    const key = timerPrefix + name;
    const failures = examined === 'unavailable' ? (this.#failures.get(name) ?? 0) : 0;
    if (examined === 'unavailable') this.#failures.set(name, failures + 1);
    else this.#failures.delete(name);
    if (examined === 'local') return [{ type: 'cancelTimer', key }];
    const afterMs =
      examined === 'available' ? extensionProbeMs : backoffMs(failures, extensionRetryMs, extensionProbeMs);
    return [{ type: 'timer', key, afterMs }];
  }
}

function logOf(name: string, end: FlowEnd<CheckResult>): readonly Effect[] {
  if (end.type === 'returned') return [];
  const message = end.type === 'threw' && end.error instanceof Error ? end.error.message : end.type;
  const fields = { name, message };
  return [{ type: 'log', level: 'warn', message: 'the status of an APIService could not be written', fields }];
}

/** Returns whether an APIService has changed its spec, and leads to a Service now or did so before. */
function hasMoved(entry: CacheEntry | null, previous: CacheEntry | null): boolean {
  const specOf = (each: CacheEntry | null): ApiService['spec'] => (each?.object as ApiService | null)?.spec;
  const now = specOf(entry);
  const before = specOf(previous);
  if (now?.service === undefined && before?.service === undefined) return false;
  return !equalJson(now ?? null, before ?? null);
}
