/**
 * The WebSocket subprotocol `base64.channel.k8s.io` for exec, attach and port-forward. It wraps a binary `Wire` (the
 * codec of an upgraded connection, see wire.ts) and converts each message to text: the channel number as an ASCII
 * digit, then the payload in base64. For example, `hi` on stdout is `1aGk=`.
 * Models apimachinery pkg/util/httpstream/wsstream/conn.go.
 */
import { decodeBase64, encodeBase64 } from '../../base/base64.ts';
import { concatBytes, utf8, utf8Text } from '../../base/bytes.ts';
import type { SessionEnd, Wire, WireEvent, WireWrite } from './wire.ts';

const firstChannel = 0x30;

export class Base64Wire implements Wire {
  readonly #binary: Wire;

  constructor(binary: Wire) {
    this.#binary = binary;
  }

  get isOver(): boolean {
    return this.#binary.isOver;
  }

  start(): readonly WireEvent[] {
    return this.#binary.start();
  }

  receive(message: Uint8Array): readonly WireEvent[] {
    const channel = (message[0] ?? 0) - firstChannel;
    if (channel < 0) return [];
    return this.#binary.receive(concatBytes([Uint8Array.of(channel), decodeBase64(utf8Text(message.subarray(1)))]));
  }

  output(session: number, stream: 'stdout' | 'stderr', bytes: Uint8Array): void {
    this.#binary.output(session, stream, bytes);
  }

  finish(session: number, end: SessionEnd): void {
    this.#binary.finish(session, end);
  }

  taken(session: number, bytes: number): void {
    this.#binary.taken(session, bytes);
  }

  takeWrites(): readonly WireWrite[] {
    return this.#binary.takeWrites().map(({ bytes, session }) => ({ bytes: encodeMessage(bytes), session }));
  }
}

/** An empty write only signals flow control to the session, so it stays empty. */
function encodeMessage(message: Uint8Array): Uint8Array {
  const [channel] = message;
  if (channel === undefined) return message;
  return utf8(String.fromCharCode(firstChannel + channel) + encodeBase64(message.subarray(1)));
}
