/**
 * The OpenAPI v2 documents of extension API servers. They are needed by kubectl before 1.29, and by clients that
 * request v3 from a server that has only v2. If a server does not respond, its last document is used as long as the
 * server is registered.
 */

import type { MonotonicMs } from '../../../../base/brand.ts';
import { emptyBytes, equalBytes } from '../../../../base/bytes.ts';
import { apiVersionOf } from '../../../../kubernetes/api/group-version.ts';
import { entriesOf, isJsonObject, type JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { mergedOpenapiV2 } from '../../../../kubernetes/kinds/openapi/openapi-v2-merge.ts';
import type { ExtensionFailure, ExtensionResponse } from '../../../../kubernetes/ports/extensions-port.ts';
import { convertedOpenapi } from './converted-openapi.ts';
import { jsonIn } from './discovered-resources.ts';
import { extensionSchemasMs } from './limits.ts';
import type { Extension } from './registered-extensions.ts';

interface Schemas {
  readonly askedAtMs: MonotonicMs;
  readonly etag: string;
  readonly bytes: Uint8Array;
}

export class ExtensionSchemas {
  /** By Service. */
  readonly #byService = new Map<string, Schemas>();
  /** Changes whenever a document changes. */
  epoch = 0;

  /**
   * Returns the ETag of the known document of a server, or an empty string. Returns null if the document was fetched
   * within the last minute.
   */
  staleTag(extension: Extension, nowMs: MonotonicMs): string | null {
    const known = this.#byService.get(serviceOf(extension));
    if (known === undefined) return '';
    return nowMs - known.askedAtMs < extensionSchemasMs ? null : known.etag;
  }

  /** Takes the response of a server to a request for its document. */
  take(extension: Extension, response: ExtensionResponse | ExtensionFailure, askedAtMs: MonotonicMs): void {
    const service = serviceOf(extension);
    const known = this.#byService.get(service) ?? { etag: '', bytes: emptyBytes };
    if (response.type !== 'replied' || response.status !== 200) {
      this.#byService.set(service, { ...known, askedAtMs });
      return;
    }
    const { headers, bytes } = response;
    this.#byService.set(service, { askedAtMs, etag: headers['etag'] ?? '', bytes });
    if (!equalBytes(bytes, known.bytes)) this.epoch += 1;
  }

  forgetAllBut(registered: readonly Extension[]): void {
    const services = new Set(registered.map(serviceOf));
    for (const service of this.#byService.keys()) if (!services.has(service)) this.#byService.delete(service);
  }

  /** Returns `document` with the kinds of all servers whose documents are known. */
  mergedInto(document: JsonObject, registered: readonly Extension[]): JsonObject {
    const byPriority = [...registered].sort((left, right) => right.groupPriority - left.groupPriority);
    const services = new Set(byPriority.map(serviceOf));
    let merged = document;
    for (const service of services) {
      const tree = jsonIn(this.#byService.get(service)?.bytes ?? emptyBytes);
      if (tree !== undefined) merged = mergedOpenapiV2(merged, below('/apis/', tree));
    }
    return merged;
  }

  /**
   * Returns the document of one version, converted to OpenAPI v3; undefined if its server has no document for this
   * version.
   */
  documentOf(extension: Extension): JsonObject | undefined {
    const tree = jsonIn(this.#byService.get(serviceOf(extension))?.bytes ?? emptyBytes);
    const own = tree === undefined ? undefined : below(`/apis/${apiVersionOf(extension)}/`, tree);
    if (own === undefined || entriesOf(own['paths']).length === 0) return undefined;
    return convertedOpenapi(mergedOpenapiV2({}, own));
  }
}

/** Returns the document with only the paths that start with `root`. */
function below(root: string, document: JsonObject): JsonObject {
  const paths = entriesOf(document['paths']).filter(([path, item]) => path.startsWith(root) && isJsonObject(item));
  return { ...document, paths: Object.fromEntries(paths) };
}

/** One server may serve several versions, and has one document for all of them. */
export function serviceOf({ service: { namespace, name, port } }: Extension): string {
  return `${namespace}/${name}:${port}`;
}
