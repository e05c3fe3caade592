/**
 * Runs the commands of a transcript on the hosts `a` and `b`. A socket is written `a.1`, and accepted ones have negative
 * numbers. `wait` prints what the processes see, with the seconds since the last `new`.
 */

import { windowBytes } from '../../../../../src/additions/node-pods/network/tcp-socket.ts';
import { utf8, utf8Text } from '../../../../../src/base/bytes.ts';
import type { KeepAlive, SocketEvent } from '../../../../../src/kubernetes/ports/simulated-pods.ts';
import { addresses, type HostName, Hosts } from './hosts.ts';

export class Transcript {
  #seen: string[] = [];
  #originMs = 0;
  #hosts = this.#fresh();

  run(line: string): string {
    const [first, ...words] = line.split(' ');
    const [name, socket] = first.split('.');
    if (socket !== undefined) return this.#call(name as HostName, Number(socket), words);
    const hosts = this.#hosts;
    const host = words[0] as HostName;
    if (first === 'new') this.#new(words[0] === 'connected');
    else if (first === 'wait') hosts.wait(Number(words[0]) * 1_000);
    else if (first === 'cut') hosts.network.setRules(words.map((way) => ({ from: way[0], to: way[2], drop: 1 })));
    else if (first === 'heal') hosts.network.setRules([]);
    else if (first === 'delay-next-write') hosts.delayMs = Number(words[0]) * 1_000;
    else if (first === 'power-off') hosts.shutDown(host, 'powerLoss');
    else if (first === 'remove') hosts.shutDown(host, 'removal');
    else if (first === 'boot') hosts.boot(host);
    else throw new Error(`unknown command ${first}`);
    return first === 'wait' ? this.#seen.splice(0).join('\n') || '(nothing)' : '';
  }

  #call(name: HostName, socket: number, [verb, ...words]: string[]): string {
    const stack = this.#hosts.stacks[name];
    const at = { host: addresses[words[0]] ?? words[0], port: Number(words[1]) };
    const options = Object.fromEntries(words.slice(2).map((option) => [option, true]));
    if (verb === 'listen' || verb === 'bind')
      return String(stack.bind(socket, { protocol: verb === 'listen' ? 'tcp' : 'udp', ...at, ...options }));
    if (verb === 'connect') stack.handle({ type: 'connect', socket, to: at, alpn: false });
    else if (verb === 'send') stack.handle({ type: 'datagram', socket, fromPort: 53, to: at, bytes: utf8('?') });
    else if (verb === 'write') stack.handle({ type: 'write', socket, bytes: utf8(words[0]) });
    else if (verb === 'fill') stack.handle({ type: 'write', socket, bytes: new Uint8Array(windowBytes) });
    else if (verb === 'read') stack.handle({ type: 'read', socket, length: windowBytes });
    else if (verb === 'keep-alive') stack.handle({ type: 'keepAlive', socket, ...keepAliveOf(words) });
    else if (verb === 'user-timeout')
      stack.handle({ type: 'userTimeout', socket, timeoutMs: Number(words[0]) * 1_000 });
    else if (verb === 'shutdown' || verb === 'close' || verb === 'reset') stack.handle({ type: verb, socket });
    else throw new Error(`unknown call ${verb}`);
    this.#hosts.wait(0);
    return '';
  }

  /** With `isConnected`, `a.1` is connected to `b.-1`. */
  #new(isConnected: boolean): void {
    this.#hosts = this.#fresh();
    this.#originMs = 0;
    if (!isConnected) return;
    for (const line of ['b.1 listen :: 80', 'a.1 connect b 80', 'wait 1']) this.run(line);
    this.#originMs = this.#hosts.nowMs;
  }

  #fresh(): Hosts {
    return new Hosts(1, (host, event) => {
      const seconds = ((this.#hosts.nowMs - this.#originMs) / 1_000).toFixed(3);
      // These are probes of the window, and the bytes of `fill`.
      if (event.type === 'window' ? event.length === 0 : event.type === 'data' && event.bytes[0] === 0) return;
      this.#seen.push(`${seconds} ${host}.${event.socket} ${describe(event)}`);
    });
  }
}

/** The defaults are those of libuv. */
function keepAliveOf([idle, interval = '1', probes = '10']: readonly string[]): KeepAlive {
  return { idleMs: Number(idle) * 1_000, intervalMs: Number(interval) * 1_000, probes: Number(probes) };
}

function describe(event: SocketEvent): string {
  if ('ends' in event) return `${event.type}: local ${event.ends.local.host}, remote ${event.ends.remote.host}`;
  if (event.type === 'data') return `reads ${utf8Text(event.bytes)}`;
  if (event.type === 'datagram') return `datagram from ${event.from.host}`;
  return event.type === 'failed' ? event.code : event.type;
}
