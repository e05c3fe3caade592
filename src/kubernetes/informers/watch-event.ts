/**
 * Parses the events of a Kubernetes watch, which arrive as one JSON document on each line. This file also builds the
 * request for a watch that begins with a list of all objects. Informers use both.
 */

import { utf8Text } from '../../base/bytes.ts';
import { crc32c } from '../../base/hash.ts';
import type { Memo } from '../../runtime/actor/memo.ts';
import type { GroupVersionResource } from '../api/group-version.ts';
import { freezeJson } from '../api/json/json.ts';
import { readForPrograms } from '../api/json/json-for-programs.ts';
import { mayHoldLongNumber } from '../api/json/json-text.ts';
import { freezeSharing } from '../api/json/structural-sharing.ts';
import type { KubeObject } from '../api/object-meta.ts';
import type { OutputForm } from '../api/request.ts';
import type { Status } from '../api/status.ts';
import { resourceRequest } from '../client/api-client.ts';
import type { Credentials, ResourceRequest } from '../protocol/apiserver.ts';

export type WatchEvent<T extends KubeObject> =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly object: T }
  /** All changes up to the resourceVersion of the bookmark have been delivered. */
  | { readonly type: 'BOOKMARK'; readonly object: KubeObject }
  /** The last event of a watch. */
  | { readonly type: 'ERROR'; readonly object: Status };

const lineFeed = 0x0a;
/** Objects of a kind are often alike if their lengths differ only in these bits. */
const similarLengthBits = 8;
/**
 * The beginning of an event from our API servers, which insert the resourceVersion as the first field of the metadata.
 */
const eventHead = /^(\{"type":"(\w+)","object":)\{(?:"\w+":"[^"\\]*",)*"metadata":\{"resourceVersion":"(\d+)"/;

/** The annotation of the bookmark that ends the initial events of a streaming list. */
export const initialEventsEnd = 'k8s.io/initial-events-end';

/**
 * Parses a chunk of complete lines. The objects are frozen, because caches share them. Through `memo`, all readers of
 * the same chunk or the same version of an object also share them.
 */
export function parseWatchEvents<T extends KubeObject>(chunk: Uint8Array, memo: Memo): readonly WatchEvent<T>[] {
  return memo.ofBytes(chunk, (bytes) =>
    Object.freeze(linesOf(bytes).map((line) => parseLine(line, memo))),
  ) as readonly WatchEvent<T>[];
}

function linesOf(chunk: Uint8Array): readonly Uint8Array[] {
  const lines: Uint8Array[] = [];
  for (let start = 0; start < chunk.length;) {
    const found = chunk.indexOf(lineFeed, start);
    const end = found < 0 ? chunk.length : found;
    if (end > start) lines.push(chunk.subarray(start, end));
    start = end + 1;
  }
  return lines;
}

function parseLine(line: Uint8Array, memo: Memo): WatchEvent<KubeObject> {
  const text = utf8Text(line);
  const [, opening, type, revision] = eventHead.exec(text) ?? [];
  if (opening === undefined) return freezeJson(readForPrograms(text) as WatchEvent<KubeObject>);
  // The checksum only has to tell apart the few objects of one revision, and their forms.
  const key = [revision, line.length - opening.length, crc32c(line.subarray(opening.length))].join();
  return Object.freeze({ type, object: memo.get(key, () => parseObject(text, memo)) }) as WatchEvent<KubeObject>;
}

function parseObject(line: string, memo: Memo): KubeObject {
  // Equal numbers may stand for different exact values.
  if (mayHoldLongNumber(line)) return freezeJson((readForPrograms(line) as { object: KubeObject }).object);
  const { object } = JSON.parse(line) as { object: KubeObject };
  return memo.afterLast(`${object.kind} ${line.length >> similarLengthBits}`, (last) => freezeSharing(object, last));
}

export function isInitialEventsEnd(bookmark: KubeObject): boolean {
  return bookmark.metadata.annotations?.[initialEventsEnd] === 'true';
}

/**
 * Returns the store revision in the resourceVersion of an object; 0 if there is none or it is not a number. In
 * Kubernetes, clients must not compare resourceVersions. Here, all of them are revisions of one store, and informers
 * are part of the same cluster.
 */
export function revisionOf(object: KubeObject): number {
  return Number(object.metadata.resourceVersion) || 0;
}

export interface WatchSelection {
  readonly resource: GroupVersionResource;
  /** Empty or absent: all namespaces. */
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** Selects only objects that have owner references or are being deleted. Other API servers ignore this. */
  readonly isOwnedOrDeleting?: true;
  /** Default: `object`, which is the object without its managed fields. `whole` includes them. */
  readonly output?: Extract<OutputForm, 'object' | 'metadata'> | 'whole';
  /** A user has written the selectors. If they are invalid, the watch fails instead of being retried. */
  readonly isOfUser?: true;
}

/** The start of a watch: with all objects, in a state that is at least as new as `revision`, or after `revision`. */
export interface WatchStart {
  readonly type: 'list' | 'resume';
  readonly revision: number;
  readonly timeoutSeconds: number;
}

/** Caches do not need managedFields. */
const outputs = { object: 'lean', metadata: 'leanMetadata', whole: 'object' } as const;

/** Returns the request for a watch. A list is a watch that begins with the existing objects (KEP-3157). */
export function watchRequest(
  selection: WatchSelection,
  start: WatchStart,
  sender: { readonly credentials: Credentials; readonly userAgent: string; readonly bookmarkFactor?: number },
): ResourceRequest {
  const parameters: Record<string, string> = {
    watch: 'true',
    allowWatchBookmarks: 'true',
    timeoutSeconds: String(start.timeoutSeconds),
  };
  if (start.type === 'list') {
    parameters['sendInitialEvents'] = 'true';
    parameters['resourceVersionMatch'] = 'NotOlderThan';
  }
  if ((sender.bookmarkFactor ?? 1) > 1) parameters['bookmarkFactor'] = String(sender.bookmarkFactor);
  if (start.revision > 0) parameters['resourceVersion'] = String(start.revision);
  if (selection.labelSelector !== undefined) parameters['labelSelector'] = selection.labelSelector;
  if (selection.fieldSelector !== undefined) parameters['fieldSelector'] = selection.fieldSelector;
  if (selection.isOwnedOrDeleting === true) parameters['ownedOrDeleting'] = 'true';
  const { resource, namespace = '', output = 'object' } = selection;
  return resourceRequest({ verb: 'watch', resource, namespace, parameters, output: outputs[output] }, sender);
}
