/** The resources that extension API servers reported in their latest discovery documents. */

import { parseBody } from '../../../../kubernetes/api/body.ts';
import { fieldOf, isJsonObject, type JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import { type Flow, waitFor } from '../../../../runtime/actor/flow.ts';
import type { Extension, RegisteredExtensions } from './registered-extensions.ts';

/** The signal after an extension API server has been checked. */
export const discoverySignal = 'extensions';

export interface Discovered {
  /** The items of an APIResourceList. */
  readonly resources: readonly JsonObject[];
  /**
   * The URL of the OpenAPI v3 document, with a hash. Empty if the server has none; then the API server converts the
   * document of v2.
   */
  readonly openapiUrl: string;
  /** The server did not respond to the last request. */
  readonly isStale: boolean;
}

const nothing: Discovered = { resources: [], openapiUrl: '', isStale: true };

export class DiscoveredResources {
  readonly #registered: RegisteredExtensions;
  readonly #byName = new Map<string, Discovered>();
  /** Changes whenever the known resources change. */
  epoch = 0;

  constructor(registered: RegisteredExtensions) {
    this.#registered = registered;
  }

  of({ name }: Extension): Discovered {
    return this.#byName.get(name) ?? nothing;
  }

  /**
   * Records the discovery documents of a server. `found` is null if the server did not respond; then its former
   * resources become stale.
   */
  learn(name: string, found: Discovered | null): void {
    const former = this.#byName.get(name);
    const next = found ?? { ...(former ?? nothing), isStale: true };
    if (former !== undefined && JSON.stringify(former) === JSON.stringify(next)) return;
    this.#byName.set(name, next);
    this.epoch += 1;
  }

  forget(name: string): void {
    if (this.#byName.delete(name)) this.epoch += 1;
  }

  /**
   * Waits until each available server has been checked once. The check starts when the cache receives the APIService.
   */
  *settled(): Flow<void> {
    while (this.#registered.all().some(({ name, isAvailable }) => isAvailable && !this.#byName.has(name))) {
      yield* waitFor(discoverySignal);
    }
  }
}

/**
 * Returns the resources of an APIResourceList; null if the bytes contain none. A server in Go sends null for an empty
 * list, and also for empty fields of a resource, which are left out.
 */
export function resourcesIn(bytes: Uint8Array): readonly JsonObject[] | null {
  const tree = jsonIn(bytes);
  const resources = tree === undefined ? undefined : fieldOf(tree, 'resources');
  if (Array.isArray(resources)) return resources.filter(isJsonObject).map(withoutNulls);
  return (resources ?? null) === null && tree?.['kind'] === 'APIResourceList' ? [] : null;
}

function withoutNulls(object: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== null));
}

/**
 * Returns the URL of a group version's document from the index of OpenAPI documents; empty if the index does not
 * contain it.
 */
export function openapiUrlIn(bytes: Uint8Array, path: string): string {
  const paths = fieldIn(bytes, 'paths');
  const entry = isJsonObject(paths) ? fieldOf(paths, path) : undefined;
  const url = isJsonObject(entry) ? fieldOf(entry, 'serverRelativeURL') : undefined;
  return typeof url === 'string' && url.startsWith(`/openapi/v3/${path}`) ? url : '';
}

function fieldIn(bytes: Uint8Array, name: string): unknown {
  const tree = jsonIn(bytes);
  return tree === undefined ? undefined : fieldOf(tree, name);
}

/** Parses a JSON object. Returns undefined for anything else. */
export function jsonIn(bytes: Uint8Array): JsonObject | undefined {
  try {
    const tree = parseBody(bytes, 'json');
    return isJsonObject(tree) ? tree : undefined;
  } catch (error: unknown) {
    if (error instanceof StatusError) return undefined;
    throw error;
  }
}
