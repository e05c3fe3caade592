/**
 * Checks each change of an object that the store of a simulated cluster commits, in all namespaces, against the rules
 * that hold for every workload (`universal-checks.ts`). `ModelCheck` feeds it, and violations go to a `Claim`, which is
 * one invariant in the verdict.
 */

import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import type { Event } from '../../../store/mvcc/event.ts';
import { prefixRange } from '../../../store/mvcc/key-range.ts';
import type { KeyValue } from '../../../store/mvcc/key-value.ts';
import type { Claim } from './claim.ts';
import type { CommittedLog } from './committed-log.ts';
import { History } from './history.ts';
import { universalChecks } from './universal-checks.ts';
import { keyOf, prefixOf, type StoredObjects } from './view.ts';
import { componentOf, type Writers } from './writers.ts';

export class CommitCheck {
  readonly #log: CommittedLog;
  readonly #objects: StoredObjects;
  readonly #writers: Writers;
  readonly #claim: Claim;
  /** The keys of objects of which a user has written a part that components normally write. */
  readonly #takenOver = new Set<string>();
  #history = new History('');
  #checks = beginChecks();
  /** The base of the log that the history continues. */
  #base = -1;

  constructor(log: CommittedLog, objects: StoredObjects, writers: Writers, claim: Claim) {
    this.#log = log;
    this.#objects = objects;
    this.#writers = writers;
    this.#claim = claim;
  }

  onRequest(request: ResourceRequest): void {
    const { verb, resource, subresource, name, namespace, userAgent } = request;
    const isOfComponents = subresource === 'status' || resource.startsWith('endpoint');
    if (isOfComponents && (verb === 'update' || verb === 'patch') && componentOf(userAgent) === null)
      this.#takenOver.add(keyOf(prefixOf(request), { metadata: { name, namespace } } as KubeObject));
  }

  committed({ type, keyValue, previous }: Event): void {
    const { key, modRevision } = keyValue;
    if (!key.startsWith('/registry/')) return;
    // What a client puts into the store need not be a valid object.
    if (this.#writers.bypassesApi) return this.#claim.skip('a client writes objects directly into the store');
    if (this.#base !== this.#log.base) this.#restart();
    const problem = this.#problemOf(key, type === 'put' ? keyValue : null);
    if (problem === null) return;
    const reason = this.#reasonToSkip(previous ?? keyValue);
    if (reason !== null) this.#claim.skip(reason);
    else this.#claim.note(`${problem}, at revision ${modRevision} of ${key}`);
  }

  #restart(): void {
    this.#base = this.#log.base;
    this.#history = new History('');
    this.#checks = beginChecks();
    for (const stored of this.#log.range(prefixRange('/registry/'), this.#base)) this.#problemOf(stored.key, stored);
  }

  #problemOf(key: string, stored: KeyValue | null): string | null {
    const entry = this.#history.add(key, () => stored && this.#objects.of(stored), 0);
    return (entry && this.#checks.map((check) => check(entry)).find((problem) => problem !== null)) ?? null;
  }

  #reasonToSkip({ key, createRevision }: KeyValue): string | null {
    if (this.#takenOver.has(key)) return 'a client has written the status or the endpoints';
    if (key.startsWith('/registry/pods/') && this.#writers.customized.has('kubelet'))
      return 'stages replace the kubelet';
    return createRevision <= this.#base ? 'the object is older than the run' : null;
  }
}

function beginChecks() {
  return Object.values(universalChecks).map(({ begin }) => begin());
}
