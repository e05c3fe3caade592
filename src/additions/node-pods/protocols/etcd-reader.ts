/**
 * Decodes one gRPC connection of a simulated pod to etcd's API into requests, replies and watch events, so that traces
 * can show them and fault plans can wait for them.
 */
import { unescape } from 'node:querystring';
import { MessageReader } from '../../../platform/io/etcd/grpc-frames.ts';
import type { Traffic } from '../../../runtime/host/traffic.ts';
import { type Summary, summarizeRequest, summarizeResponse } from '../../../store/etcd/call-summary.ts';
import { connectionPreface, type Frame, FrameReader } from './http2/frame-reader.ts';
import type { ProtocolReader, StreamTraffic } from './protocol-reader.ts';
import type { Secrets } from './secrets.ts';

interface Call {
  /** Such as `Txn`. */
  readonly method: string;
  readonly requests: MessageReader;
  readonly responses: MessageReader;
  unanswered: number;
}

/** Names of traffic become triggers, and keys can have any length. */
const keyLengthMax = 120;

export class EtcdReader implements ProtocolReader {
  readonly #secrets: Secrets;
  readonly #fromClient = new FrameReader();
  readonly #fromServer = new FrameReader();
  readonly #calls = new Map<number, Call>();
  readonly #found: StreamTraffic[] = [];
  #prefaceBytesLeft = connectionPreface.length;
  #isMalformed = false;

  constructor(secrets: Secrets) {
    this.#secrets = secrets;
  }

  read(bytes: Buffer, isFromClient: boolean): readonly StreamTraffic[] {
    if (this.#isMalformed) return [{ stream: 0, traffic: { type: 'bytes', head: 'bytes' } }];
    const skipped = isFromClient ? Math.min(this.#prefaceBytesLeft, bytes.length) : 0;
    this.#prefaceBytesLeft -= skipped;
    try {
      const frames = (isFromClient ? this.#fromClient : this.#fromServer).take(bytes.subarray(skipped));
      for (const frame of frames) this.#take(frame, isFromClient);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#isMalformed = true;
    }
    return this.#found.splice(0);
  }

  #take(frame: Frame, isFromClient: boolean): void {
    const { stream } = frame;
    const call = this.#calls.get(stream);
    if (frame.type === 'data') (isFromClient ? call?.requests : call?.responses)?.take(frame.bytes);
    else if (frame.type === 'reset') this.#calls.delete(stream);
    else if (isFromClient && call === undefined) this.#open(stream, frame.headers.get(':path') ?? '');
    else if (call !== undefined && frame.headers.has('grpc-status')) this.#end(stream, call, frame.headers);
  }

  #open(stream: number, path: string): void {
    const method = path.slice(path.lastIndexOf('/') + 1);
    const call: Call = {
      method,
      unanswered: 0,
      requests: new MessageReader(Infinity, (isCompressed, bytes) => {
        const { key, content } = summarizeRequest(method, isCompressed ? null : bytes);
        call.unanswered += 1;
        this.#add(stream, 'request', `etcd ${method}`, content, key);
      }),
      responses: new MessageReader(Infinity, (_isCompressed, bytes) => {
        const { key, content, isEvent, isRefused } = summarizeResponse(method, bytes);
        if (isEvent || call.unanswered === 0) return this.#add(stream, 'body', `etcd ${method} event`, content, key);
        call.unanswered -= 1;
        return this.#add(stream, 'response', isRefused ? 'comparison failed' : 'OK', content);
      }),
    };
    this.#calls.set(stream, call);
  }

  #end(stream: number, { method, unanswered }: Call, trailers: ReadonlyMap<string, string>): void {
    this.#calls.delete(stream);
    const code = trailers.get('grpc-status');
    if (code === '0') return;
    const message = unescape(trailers.get('grpc-message') ?? '');
    if (unanswered > 0) this.#add(stream, 'response', `error ${code}`, () => message);
    else this.#add(stream, 'body', `etcd ${method} ends with error ${code}`, () => message);
  }

  #add(stream: number, type: Traffic['type'], words: string, content: Summary['content'], key = ''): void {
    const payload = (): unknown => this.#secrets.redactWithin(content());
    const head = headOf(words, this.#secrets.redact(key));
    this.#found.push({ stream, traffic: { type, head, sentNames: [headOf(words, key)], payload } });
  }
}

function headOf(words: string, key: string): string {
  return `${words} ${key.slice(0, keyLengthMax).replace(/\p{Cc}/gu, '�')}`.trimEnd();
}
