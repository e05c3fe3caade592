/**
 * Decodes one connection of a simulated pod for traces and for the triggers of fault plans: as requests and responses
 * if it is HTTP/1.1, and otherwise as plain bytes.
 */
import { isUtf8 } from 'node:buffer';
import type { Traffic } from '../../../runtime/host/traffic.ts';
import { summaryOf } from './api-summary.ts';
import { parsed, type Secrets } from './secrets.ts';

const headBytesMax = 16_384;
const startLine = /^(?:([A-Z]+ \S+) HTTP\/1\.[01]|HTTP\/1\.[01] (\d{3})[^\r]*)\r\n/;
/** Other headers can have credentials, and seldom explain a failure. */
const shownHeaders = /^((?:x-)?(?:idempotency-key|request-id|if-match|term|epoch|fencing-token)): (.*)/gim;

export class TrafficReader {
  readonly #secrets: Secrets;
  /** The last request as it was sent, or null if the connection has another protocol. */
  #request: string | null = null;

  constructor(secrets: Secrets) {
    this.#secrets = secrets;
  }

  /** `isApiTraffic` says that one end is an API server. Returns null if there is nothing to say. */
  read(bytes: Buffer, isApiTraffic: boolean): Traffic | null {
    const text = bytes.toString('latin1', 0, headBytesMax);
    const [line, target, status] = startLine.exec(text) ?? [];
    if (target !== undefined) this.#request = target;
    const request = this.#request;
    if (request === null) return { type: 'bytes', head: 'bytes', payload: () => this.#content(bytes) };
    if (status === '101') this.#request = null;
    else if (status?.startsWith('1') || text === '0\r\n\r\n') return null;
    const bodyAt = line === undefined ? 0 : (text.indexOf('\r\n\r\n') + 1 || bytes.length) + 3;
    const payload = (): unknown => {
      const body = withoutChunking(bytes.subarray(bodyAt));
      const content = isApiTraffic ? this.#apiContent(body, request) : this.#content(body);
      const headers = [...this.#secrets.redact(text.slice(0, bodyAt)).matchAll(shownHeaders)];
      return headers.length === 0
        ? content
        : { ...Object.fromEntries(headers.map(([, name, value]) => [name, value])), body: content };
    };
    if (status !== undefined) return { type: 'response', head: status, isOfApi: isApiTraffic, payload };
    const head = request.replace(/(?<= ).*/, (path) => this.#secrets.redact(path));
    return line === undefined
      ? { type: 'body', head: isApiTraffic ? 'watch event' : `more of ${head}`, isOfApi: isApiTraffic, payload }
      : { type: 'request', head, sentNames: [request], isOfApi: isApiTraffic, payload };
  }

  #content(bytes: Buffer): unknown {
    if (bytes.length === 0) return undefined;
    if (isUtf8(bytes)) return parsed(this.#secrets.redact(bytes.toString()));
    return new Uint8Array(Buffer.from(this.#secrets.redactBinary(bytes.toString('latin1')), 'latin1'));
  }

  #apiContent(bytes: Buffer, request: string): unknown {
    const isSecret = /\/secrets\b/.test(request);
    const content = this.#content(bytes);
    const all = (typeof content === 'string' ? content.trim().split('\n').map(parsed) : [content]).map((each) =>
      summaryOf(each, isSecret),
    );
    return all.length === 1 ? all[0] : all;
  }
}

/** Returns the bytes as they are, unless they consist of whole chunks. */
function withoutChunking(bytes: Buffer): Buffer {
  const chunks: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const [line, size] = /^(?:\r\n)?(?:([\da-f]+)\r\n|$)/i.exec(bytes.toString('latin1', at, at + 16)) ?? [];
    const end = at + (line?.length ?? 0) + Number.parseInt(size ?? '0', 16);
    if (line === undefined || end > bytes.length) return bytes;
    chunks.push(bytes.subarray(at + line.length, end));
    at = end;
  }
  return Buffer.concat(chunks);
}
