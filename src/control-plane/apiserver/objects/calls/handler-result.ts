/**
 * The results that request handlers return to the API server actor (a complete response, a watch, a log relay or a
 * session), and the translation of errors into responses. A `WatchPlan` has everything needed to start a watch, and a
 * frame is one encoded watch event.
 */

import { concatBytes, utf8 } from '../../../../base/bytes.ts';
import type { Json, JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import { type Status, StatusError } from '../../../../kubernetes/api/status.ts';
import { internalError, timeout } from '../../../../kubernetes/api/status-errors.ts';
import { statusHeaders } from '../../../../kubernetes/http/status-code.ts';
import type { ProxyRequest } from '../../../../kubernetes/ports/extensions-port.ts';
import type { ApiResponse } from '../../../../kubernetes/protocol/apiserver.ts';
import type { KubeletLogsRequest, KubeletProtocol } from '../../../../kubernetes/protocol/kubelet.ts';
import type { SessionRequest } from '../../../../kubernetes/protocol/session.ts';
import type { FlowEnd } from '../../../../runtime/actor/flow-runner.ts';
import type { ActorPath } from '../../../../runtime/actor/protocol.ts';
import type { CacheEntry } from '../cache/cache-entry.ts';
import type { Selection } from '../cache/selection.ts';
import type { Form } from './form.ts';

export interface WatchPlan {
  /** The form of the event after `frames`. */
  readonly form: Form;
  readonly selection: Selection;
  /** The initial frames of the stream. */
  readonly frames: readonly Frame[];
  /** The changes up to this revision are in `frames`, or the client did not ask for them. */
  readonly revision: number;
  readonly wantsBookmarks: boolean;
  /** By which factor bookmarks are less frequent than usual. */
  readonly bookmarkFactor: number;
  /** The fields of a bookmark: those that every object of the kind has, with their zero values. */
  readonly blank: JsonObject;
  readonly warnings: readonly string[];
  /** Undefined if the watch has no time limit. */
  readonly timeoutSeconds: number | undefined;
  /** The stream ends after `frames`, which contain an error. */
  readonly isRefused: boolean;
  /** The size of a larger chunk is sent ahead of it, so that the client can make room. Undefined: no limit. */
  readonly chunkBytesMax?: number | undefined;
  /** Whether the client is one of the cluster's own actors. */
  readonly isInternal: boolean;
  /** Whether the client is the cluster's scheduler, whose lists are sent before those of the other actors. */
  readonly isOfScheduler: boolean;
}

/** The client receives the stream of an extension API server. */
export interface ExtensionResponse {
  readonly type: 'extension';
  readonly order: ProxyRequest;
  /** The server sends lines, which must not be split. */
  readonly isWatch: boolean;
  /**
   * Set if the client is one of the cluster's own informers: the frames of its initial list, and a function that
   * reduces each object to the fields it gets. It also receives periodic keep-alives. Null for external clients.
   */
  readonly cache: {
    readonly initial: Uint8Array;
    readonly keep: (object: Json | undefined) => JsonObject | null;
  } | null;
}

export type HandlerResult =
  | { readonly type: 'complete'; readonly response: ApiResponse }
  | { readonly type: 'watch'; readonly plan: WatchPlan }
  /** The client receives logs from the kubelet at `to`. */
  | {
      readonly type: 'relay';
      readonly to: ActorPath<KubeletProtocol>;
      readonly request: KubeletLogsRequest;
      readonly contentType: string;
    }
  | ExtensionResponse
  /**
   * The client's connection is joined with a connection to an extension API server. Only for requests that open
   * sessions.
   */
  | { readonly type: 'upgrade'; readonly order: ProxyRequest }
  /** The client receives a session with the kubelet at `to`. Only for requests that open sessions. */
  | {
      readonly type: 'session';
      readonly to: ActorPath<KubeletProtocol>;
      readonly session: Omit<SessionRequest, 'sessionId'>;
    };

export const jsonContentType = 'application/json';
const lineFeed = 0x0a;
const lineEnd = Uint8Array.of(lineFeed);

/** Returns a response in JSON. It ends with a line break, as in kube-apiserver. */
export function complete(status: number, json: Uint8Array, warnings: readonly string[] = []): HandlerResult {
  const bytes = json.at(-1) === lineFeed ? json : concatBytes([json, lineEnd]);
  return { type: 'complete', response: { status, contentType: jsonContentType, bytes, warnings, headers: {} } };
}

export function completeJson(status: number, value: unknown): HandlerResult {
  return complete(status, jsonLine(value));
}

export function statusResponse(status: Status): ApiResponse {
  const bytes = jsonLine(status);
  return { status: status.code, contentType: jsonContentType, bytes, warnings: [], headers: statusHeaders(status) };
}

function jsonLine(value: unknown): Uint8Array {
  return utf8(`${jsonText(value)}\n`);
}

/** Converts an error of a handler into a response. Any error other than a StatusError is a bug, and becomes a 500. */
export function errorResponse(error: unknown): ApiResponse {
  if (error instanceof StatusError) return statusResponse(error.status);
  return statusResponse(internalError(error instanceof Error ? error.message : 'unknown').status);
}

/** Returns the error for the client if a flow has thrown an error or exceeded its time limit. */
export function failureOf(end: Exclude<FlowEnd<never>, { readonly type: 'returned' }>): unknown {
  if (end.type === 'threw') return end.error;
  return timeout('request did not complete within requested timeout - context deadline exceeded');
}

/**
 * An event of a watch, or a function that renders it when it is about to be sent. A cache entry stands for its ADDED
 * event in the initial state, if all watches with the same form render the same bytes for it.
 */
export type Frame = Uint8Array | (() => Uint8Array) | CacheEntry;
