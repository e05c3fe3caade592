/**
 * Relays the streamed responses of extension API servers (watches and logs) to clients. Flow control uses credit, which
 * is the number of items that the client is ready to receive. It is passed on to the I/O port that reads from the
 * server, except for one item for the head of the response. Watches are relayed in complete lines.
 */

import { concatBytes, emptyBytes, ownBytes } from '../../../../base/bytes.ts';
import type { StatusError } from '../../../../kubernetes/api/status.ts';
import type { ExtensionCommand, ExtensionStreamEvent } from '../../../../kubernetes/ports/extensions-port.ts';
import type { ApiStreamItem } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { StreamId } from '../../../../runtime/actor/input.ts';
import { type ExtensionResponse, errorResponse } from '../../objects/calls/handler-result.ts';
import { chunkBytesMax } from '../../objects/limits.ts';
import { cleanEvents, heartbeat } from './cache-watch.ts';
import { extensionEventBytesMax } from './limits.ts';
import { refusalOf, unreachable } from './refused-response.ts';

interface Stream {
  readonly isWatch: boolean;
  /** Set if the client is one of the cluster's own informers. External clients receive only what the server sends. */
  readonly cache: ExtensionResponse['cache'];
  /** Credit for items that the API server adds itself, and its initial amount. */
  spare: number;
  readonly spareMax: number;
  hasBegun: boolean;
  /** The number of keep-alive rounds since the stream began; see `giveSigns`. */
  signs: number;
  /** The server has ended the stream, but the client does not know yet. */
  isOver: boolean;
  /** The beginning of a line that has not arrived completely. */
  rest: Uint8Array;
}

const lineFeed = 0x0a;

export class ExtensionStreams {
  readonly #streams = new Map<StreamId, Stream>();

  open(stream: StreamId, { order, isWatch, cache }: ExtensionResponse, credit: number): readonly Effect[] {
    const spareMax = cache === null ? 0 : Math.max(1, Math.floor(credit / 2));
    const state = { hasBegun: false, signs: 0, isOver: false, rest: emptyBytes };
    this.#streams.set(stream, { isWatch, cache, spare: spareMax, spareMax, ...state });
    return [
      command({ type: 'request', id: stream, isStreamed: true, ...order }),
      command({ type: 'allow', id: stream, pieces: credit - spareMax - 1 }),
    ];
  }

  grant(id: StreamId, granted: number): readonly Effect[] {
    const stream = this.#streams.get(id);
    if (stream === undefined) return [];
    const kept = Math.min(granted, stream.spareMax - stream.spare);
    stream.spare += kept;
    return kept === granted ? [] : [command({ type: 'allow', id, pieces: granted - kept })];
  }

  /**
   * Sends a keep-alive bookmark to the cluster's own informers, because a server may have no events for hours. Also
   * ends the streams whose end was delayed.
   */
  giveSigns(): readonly Effect[] {
    return [...this.#streams].flatMap(([id, stream]) => {
      if (!stream.hasBegun) return [];
      stream.signs += 1;
      return stream.isOver ? this.#end(id, stream) : this.#extra(id, stream, heartbeat);
    });
  }

  #extra(id: StreamId, stream: Stream, bytes: Uint8Array): readonly Effect[] {
    if (stream.spare === 0 || bytes.length === 0) return [];
    stream.spare -= 1;
    return [emit(id, { type: 'chunk', bytes })];
  }

  /** Ends a stream whose client has disconnected. */
  close(stream: StreamId): readonly Effect[] {
    return this.#streams.delete(stream) ? [command({ type: 'abandon', id: stream })] : [];
  }

  take(event: ExtensionStreamEvent): readonly Effect[] {
    const { id } = event;
    const stream = this.#streams.get(id);
    if (stream === undefined || stream.isOver) return [];
    switch (event.type) {
      case 'begun': {
        const refusal = refusalOf(event.status, event.headers);
        if (refusal !== null) return [...this.close(id), ...refused(id, refusal)];
        const { 'content-type': contentType = '', ...headers } = event.headers;
        const head = emit(id, { type: 'head', status: event.status, contentType, headers });
        stream.hasBegun = true;
        const initial = event.status === 200 ? (stream.cache?.initial ?? emptyBytes) : emptyBytes;
        return [head, ...chunksOf(initial, stream.spare).flatMap((chunk) => this.#extra(id, stream, chunk))];
      }
      case 'piece':
        return this.#piece(id, stream, event.bytes);
      case 'ended': {
        if (event.isBroken === true && !stream.isWatch) {
          this.#streams.delete(id);
          return [{ type: 'end', stream: id, reason: 'peerFailed' }];
        }
        // The rest is an incomplete line, or a Status, which has no line break.
        const rest = stream.cache === null && stream.rest.length > 0;
        return [...(rest ? [emit(id, { type: 'chunk', bytes: stream.rest })] : []), ...this.#end(id, stream)];
      }
      case 'unreached':
        this.#streams.delete(id);
        return refused(id, unreachable(event.message));
    }
  }

  #piece(id: StreamId, stream: Stream, bytes: Uint8Array): readonly Effect[] {
    if (!stream.isWatch) return [emit(id, { type: 'chunk', bytes })];
    const end = bytes.lastIndexOf(lineFeed) + 1;
    if (end === 0) {
      stream.rest = concatBytes([stream.rest, bytes]);
      if (stream.rest.length <= extensionEventBytesMax) return [command({ type: 'allow', id, pieces: 1 })];
      return [...this.close(id), { type: 'end', stream: id, reason: 'completed' }];
    }
    const lines = concatBytes([stream.rest, bytes.subarray(0, end)]);
    stream.rest = ownBytes(bytes.subarray(end));
    const events = stream.cache === null ? lines : cleanEvents(lines, stream.cache.keep);
    if (events !== null) return [emit(id, { type: 'chunk', bytes: events })];
    return [command({ type: 'abandon', id }), ...this.#end(id, stream)];
  }

  /**
   * Ends a stream. An informer starts a new watch as soon as its watch ends, so if a server ends a watch early, the
   * informer is told only in the next keep-alive round. Otherwise, a server that does not support watches would receive
   * requests in a tight loop.
   */
  #end(id: StreamId, stream: Stream): readonly Effect[] {
    stream.isOver = stream.cache !== null && stream.hasBegun && stream.signs === 0;
    if (stream.isOver) return [];
    this.#streams.delete(id);
    return [{ type: 'end', stream: id, reason: 'completed' }];
  }
}

/**
 * Splits complete lines into at most `countMax` parts. Each part is about as large as a stream item, except for the
 * last one, which contains the rest.
 */
function chunksOf(lines: Uint8Array, countMax: number): readonly Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let start = 0; start < lines.length;) {
    const isLast = chunks.length + 1 >= countMax;
    const end = isLast ? lines.length : lines.indexOf(lineFeed, start + chunkBytesMax) + 1 || lines.length;
    chunks.push(lines.subarray(start, end));
    start = end;
  }
  return chunks;
}

function command(body: ExtensionCommand): Effect {
  return { type: 'io', port: 'extensions', command: body };
}

/** Responds with a Status instead of the stream. */
function refused(stream: StreamId, error: StatusError): readonly Effect[] {
  const { bytes, ...head } = errorResponse(error);
  return [
    emit(stream, { type: 'head', ...head }),
    emit(stream, { type: 'chunk', bytes }),
    { type: 'end', stream, reason: 'completed' },
  ];
}

function emit(stream: StreamId, body: ApiStreamItem): Effect {
  return { type: 'emit', stream, body };
}
