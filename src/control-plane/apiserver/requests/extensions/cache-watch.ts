/**
 * Watches of extension API servers that the cluster's own actors use to fill a cache. These watches begin with all
 * objects and a bookmark (KEP-3157). Few extension API servers support this, so the API server sends them a list
 * request first, then a watch from the revision of the list. External clients receive the server's response to their
 * own watch request.
 */

import { concatBytes, utf8, utf8Text } from '../../../../base/bytes.ts';
import { fieldOf, isJsonObject, type Json, type JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import { isMetadataForm } from '../../../../kubernetes/api/request.ts';
import { type WatchEventType, watchFrame } from '../../../../kubernetes/http/watch-frame.ts';
import type { ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import { cleanObject } from './clean-response.ts';
import { jsonIn } from './discovered-resources.ts';

export interface InitialEvents {
  /** The frames of the initial objects, followed by the bookmark. */
  readonly events: Uint8Array;
  /** The resourceVersion of the list; empty if the list has none. */
  readonly resourceVersion: string;
}

/** A bookmark without a resourceVersion, which serves as a keep-alive. */
export const heartbeat = frame('BOOKMARK', { metadata: {} });

/** Returns whether a request fills a cache: one of the cluster's own actors, or of a program that uses the library. */
export function isOfCache({ verb, sent }: ResourceRequest): boolean {
  return verb === 'watch' && sent === undefined;
}

/** Returns the part of an object that a cache gets. Null if the server has sent something else. */
export type Keep = (object: Json | undefined) => JsonObject | null;

/** Controllers need the metadata only. Programs get the whole object. */
export function keepOf({ output }: ResourceRequest): Keep {
  if (isMetadataForm(output)) return cleanObject;
  return (object) => (cleanObject(object) === null ? null : (object as JsonObject));
}

export function startsWithList({ parameters }: ResourceRequest): boolean {
  return parameters['sendInitialEvents'] === 'true';
}

export function listOf(request: ResourceRequest): ResourceRequest {
  const { labelSelector, fieldSelector } = request.parameters;
  const parameters = {
    ...(labelSelector === undefined ? {} : { labelSelector }),
    ...(fieldSelector === undefined ? {} : { fieldSelector }),
  };
  return { ...request, verb: 'list', parameters };
}

export function watchBehind(request: ResourceRequest, resourceVersion: string): ResourceRequest {
  const kept = Object.entries(request.parameters).filter(([name]) => !isOfStart(name));
  const start = resourceVersion === '' ? {} : { resourceVersion };
  return { ...request, parameters: { ...Object.fromEntries(kept), ...start } };
}

function isOfStart(name: string): boolean {
  return name === 'sendInitialEvents' || name.startsWith('resourceVersion');
}

/** Returns the events of the objects in a list; null if the bytes contain no list. */
export function initialEventsIn(list: Uint8Array, keep: Keep): InitialEvents | null {
  const tree = jsonIn(list);
  const items = tree === undefined ? undefined : (fieldOf(tree, 'items') ?? []);
  if (tree === undefined || !Array.isArray(items)) return null;
  const metadata = fieldOf(tree, 'metadata');
  const revision = isJsonObject(metadata) ? fieldOf(metadata, 'resourceVersion') : undefined;
  const resourceVersion = typeof revision === 'string' ? revision : '';
  const annotations = { 'k8s.io/initial-events-end': 'true' };
  const bookmark = { metadata: { ...(resourceVersion === '' ? {} : { resourceVersion }), annotations } };
  const type = typeOfItems(tree);
  const objects = items.map(keep).filter((object) => object !== null);
  const added = objects.map((object) => frame('ADDED', { ...type, ...object }));
  return { events: concatBytes([...added, frame('BOOKMARK', bookmark)]), resourceVersion };
}

/** The items of a list have no type of their own. */
function typeOfItems(list: JsonObject): JsonObject {
  const apiVersion = fieldOf(list, 'apiVersion');
  const kind = fieldOf(list, 'kind');
  return typeof apiVersion === 'string' && typeof kind === 'string'
    ? { apiVersion, kind: kind.replace(/List$/, '') }
    : {};
}

/** Returns the events in complete lines, reduced by `keep`; null if one of the lines is not an event. */
export function cleanEvents(lines: Uint8Array, keep: Keep): Uint8Array | null {
  const frames: Uint8Array[] = [];
  for (const line of utf8Text(lines).split('\n')) {
    if (line.trim() === '') continue;
    const { type, object } = jsonIn(utf8(line)) ?? {};
    if (type === 'ERROR') frames.push(frame('ERROR', { code: codeIn(object) }));
    else if (type === 'BOOKMARK') frames.push(frame('BOOKMARK', { metadata: versionIn(object) }));
    else {
      const cleaned = keep(object);
      if (cleaned === null || !isChange(type)) return null;
      frames.push(frame(type, cleaned));
    }
  }
  return concatBytes(frames);
}

function codeIn(status: Json | undefined): number {
  return isJsonObject(status) ? Number(fieldOf(status, 'code')) || 0 : 0;
}

function isChange(type: Json | undefined): type is 'ADDED' | 'MODIFIED' | 'DELETED' {
  return type === 'ADDED' || type === 'MODIFIED' || type === 'DELETED';
}

function versionIn(object: Json | undefined): JsonObject {
  const metadata = isJsonObject(object) ? fieldOf(object, 'metadata') : undefined;
  const resourceVersion = isJsonObject(metadata) ? fieldOf(metadata, 'resourceVersion') : undefined;
  return typeof resourceVersion === 'string' ? { resourceVersion } : {};
}

function frame(type: WatchEventType, object: JsonObject): Uint8Array {
  return watchFrame(type, utf8(jsonText(object)));
}
