/**
 * Runs in the worker thread of a container. It fails those TCP connections of the thread whose keep-alive probes would
 * be lost because of an injected network fault. The real probes cannot detect that: they only go as far as the node
 * that relays the connection, which always responds.
 */
import { Socket } from 'node:net';
import { BroadcastChannel } from 'node:worker_threads';
import { connectionKey, type NetworkNotice, type ProbeReply } from '../../../kubernetes/ports/container-thread.ts';
import { keepAlive } from '../../../node/network/packet-times.ts';
import { handleBeneathTls, ownerOf } from '../../../platform/nodejs/internals.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import { errorNumber, type TcpHandle, tcpPrototype } from '../../../platform/nodejs/sockets/socket-handles.ts';

/** The default of Linux. */
const defaultIdleMs = 7_200_000;

export function enforceKeepAlive(channelName: string): void {
  const probes = new Probes();
  const channel = new BroadcastChannel(channelName).unref();
  channel.onmessage = (event): void => probes.note((event as { readonly data: NetworkNotice }).data);
  const prototype = tcpPrototype();
  const { setKeepAlive } = prototype;
  replace(prototype, 'setKeepAlive', function (this: TcpHandle, isOn, idleSeconds, ...rest): number {
    if (isOn) probes.start(this, idleSeconds, ...rest);
    else probes.stop(this);
    return setKeepAlive.call(this, isOn, idleSeconds, ...rest);
  });
  for (const name of ['close', 'reset'] as const) {
    const end = prototype[name];
    replace(prototype, name, function (this: TcpHandle, ...args: unknown[]): unknown {
      probes.stop(this);
      return end.apply(this, args);
    });
  }
  const { connect } = Socket.prototype;
  replace(Socket.prototype, 'connect', function (this: Socket, ...args: unknown[]): Socket {
    // The handle can change until then, if a name has several addresses.
    if ('encrypted' in this) this.once('connect', () => probes.tlsOwners.set(handleBeneathTls(this) ?? {}, this));
    return Reflect.apply(connect, this, args);
  });
}

/** The time since a connection lost its peer, or last received data. */
interface Silence {
  readonly bytesRead: number;
  readonly bytesWritten: number;
  elapsedMs: number;
}

interface ProbeTimes {
  readonly idleMs: number;
  /** From the first probe without a reply to the failure. */
  readonly probingMs: number;
}

class Probes {
  readonly tlsOwners = new WeakMap<object, Socket>();
  readonly #times = new Map<TcpHandle, ProbeTimes>();
  readonly #silences = new WeakMap<TcpHandle, Silence>();
  /** The connections of the cluster whose probes get no acknowledgement. */
  readonly #replies = new Map<string, ProbeReply>();
  #timer: NodeJS.Timeout | undefined;
  #review: NodeJS.Immediate | undefined;

  /** 0 keeps the idle time. */
  start(handle: TcpHandle, idleSeconds: number, intervalSeconds = 0, probes = 0): void {
    this.#times.set(handle, {
      idleMs: idleSeconds * 1_000 || (this.#times.get(handle)?.idleMs ?? defaultIdleMs),
      probingMs: (intervalSeconds * 1_000 || keepAlive.intervalMs) * (probes || keepAlive.probes),
    });
  }

  stop(handle: TcpHandle): void {
    this.#times.delete(handle);
    this.#silences.delete(handle);
  }

  note(notice: NetworkNotice): void {
    if (notice.type !== 'connection') return;
    for (const key of notice.keys) {
      if (notice.reply === 'ack') this.#replies.delete(key);
      else this.#replies.set(key, notice.reply);
    }
    this.#timer ??= setInterval(() => this.#advance(keepAlive.intervalMs), keepAlive.intervalMs).unref();
    clearImmediate(this.#review);
    this.#review = setImmediate(() => this.#advance(0));
  }

  #advance(elapsedMs: number): void {
    for (const [handle, times] of this.#times) this.#probe(handle, times, elapsedMs);
    if (this.#replies.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #probe(handle: TcpHandle, { idleMs, probingMs }: ProbeTimes, elapsedMs: number): void {
    const reply = this.#replyTo(handle);
    if (reply === 'ack') return void this.#silences.delete(handle);
    const { bytesRead, bytesWritten } = handle;
    const silence = this.#silences.get(handle);
    if (silence?.bytesRead !== bytesRead)
      return void this.#silences.set(handle, { bytesRead, bytesWritten, elapsedMs: 0 });
    silence.elapsedMs += elapsedMs;
    const limitMs = idleMs + (reply === 'reset' ? 0 : probingMs);
    // While data is being retransmitted, no probe is sent.
    if (silence.bytesWritten !== bytesWritten || silence.elapsedMs < limitMs) return;
    const owner = this.tlsOwners.get(handle) ?? ownerOf(handle);
    const code = reply === 'reset' ? 'ECONNRESET' : 'ETIMEDOUT';
    owner?.destroy(Object.assign(new Error(`read ${code}`), { errno: errorNumber(code), code, syscall: 'read' }));
  }

  #replyTo(handle: TcpHandle): ProbeReply {
    const own = { address: '', port: 0 };
    const peer = { address: '', port: 0 };
    handle.getsockname(own);
    handle.getpeername(peer);
    const asClient = connectionKey(own.port, { host: peer.address, port: peer.port });
    const asServer = connectionKey(peer.port, { host: own.address, port: own.port });
    return this.#replies.get(asClient) ?? this.#replies.get(asServer) ?? 'ack';
  }
}
