/**
 * Flow control for one client of the store, whose caller may start many requests without waiting for them. Only a
 * limited window of requests is in flight, so that they cannot fill the queues that all clients share. The other
 * requests wait here, up to a limit.
 */
import { replyMargin, smallReplyBytes } from '../../runtime/actor/limits.ts';
import { RequestGate } from '../../runtime/actor/request-gate.ts';
import type { Deadline } from '../../waiting/deadline.ts';
import { isReadOnly } from '../mvcc/transaction.ts';
import { clientBacklogBytesMax, clientBacklogMax, clientWindowRequests } from '../replica/limits.ts';
import type { StoreRequest } from '../replica/store-request.ts';
import type { StoreClock } from './store-connection.ts';
import { StoreRequestError } from './store-request-error.ts';

/**
 * With this many open requests, a further one is sent with a small reply limit. If its reply is larger, the store
 * reports the size, and the request is retried with that size counted against the window.
 */
const unpacedMax = 2;

/**
 * The fraction of its timeout that a request may wait here. A request sent just before its deadline would free its slot
 * at once while the store still works on it, so a slow store would be flooded with the whole backlog.
 */
const waitShare = 0.8;

export class RequestWindow {
  readonly #clock: StoreClock;
  /** A deletion must not overtake an earlier put of a large value. */
  readonly #writes = new RequestGate(clientWindowRequests, { keepsOrder: true });
  readonly #others = new RequestGate(clientWindowRequests);
  #open = 0;
  #openBytes = 0;

  constructor(clock: StoreClock) {
    this.#clock = clock;
  }

  /** Calls `send` with a copy of the request when the window has room for it, which is usually at once. */
  async run<Reply>(
    given: StoreRequest,
    deadline: Deadline,
    send: (request: StoreRequest) => Promise<Reply>,
  ): Promise<Reply> {
    if (this.#open >= clientBacklogMax || this.#openBytes >= clientBacklogBytesMax) throw this.#refusal();
    // Retries and forks send the request later, when the caller may have reused its bytes and lists.
    const request = copyOf(given);
    const bytes = writtenBytes(request);
    const isPaced = this.#open >= unpacedMax && (request.type === 'range' || request.type === 'transaction');
    const gate = makesEvents(request) ? this.#writes : this.#others;
    this.#open += 1;
    this.#openBytes += bytes;
    try {
      for (let replyBytesMax = smallReplyBytes; ;) {
        const { turn, leave } = this.#enter(gate, Math.max(bytes, replyBytesMax), deadline);
        try {
          if (turn !== null) await turn;
          return await send(isPaced ? { ...request, replyBytesMax } : request);
        } catch (error) {
          if (!isPaced || !(error instanceof StoreRequestError) || error.replyBytes === undefined) throw error;
          replyBytesMax = Math.ceil(error.replyBytes * replyMargin);
        } finally {
          leave();
        }
      }
    } finally {
      this.#open -= 1;
      this.#openBytes -= bytes;
    }
  }

  /** `turn` is null if the request can be sent at once. */
  #enter(
    gate: RequestGate,
    bytes: number,
    deadline: Deadline,
  ): { readonly turn: Promise<void> | null; readonly leave: () => void } {
    const entry = { hasStarted: false, start: (): void => {} };
    const leave = gate.enter(bytes, () => {
      entry.hasStarted = true;
      entry.start();
    });
    if (entry.hasStarted) return { turn: null, leave };
    const turn = new Promise<void>((resolve, reject) => {
      const cancel = this.#clock.after(deadline.remainingMs * waitShare, () => reject(this.#refusal()));
      entry.start = (): void => {
        cancel();
        resolve();
      };
    });
    return { turn, leave };
  }

  #refusal(): StoreRequestError {
    const message = `the request was not executed, because this client has ${this.#open} open requests; await some of them before you send more`;
    return new StoreRequestError({ code: 'tooManyRequests', definite: true, message });
  }
}

/** Returns whether a request can change keys. */
export function makesEvents(request: StoreRequest): boolean {
  return request.type === 'leaseRevoke' || (request.type === 'transaction' && !isReadOnly(request.transaction));
}

/** Returns the bytes of the keys and values that a request writes. */
function writtenBytes(request: StoreRequest): number {
  if (request.type !== 'transaction') return 0;
  const { success, failure } = request.transaction;
  let bytes = 0;
  for (const operation of [...success, ...failure]) {
    if (operation.type === 'put') bytes += operation.key.length + operation.value.length;
    else if (operation.type === 'transaction') bytes += writtenBytes(operation);
  }
  return bytes;
}

/** Copies plain data. `structuredClone` would copy the whole buffer behind each array of bytes. */
function copyOf<Data>(data: Data): Data {
  if (typeof data !== 'object' || data === null) return data;
  if (data instanceof Uint8Array) return new Uint8Array(data) as Data;
  if (Array.isArray(data)) return data.map(copyOf) as Data;
  const copy = { ...data };
  for (const name in copy) copy[name] = copyOf(copy[name]);
  return copy;
}
