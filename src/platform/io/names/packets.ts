/**
 * Encodes and decodes the DNS wire format (RFC 1035, with EDNS from RFC 6891) for the cluster's DNS server. It parses
 * queries, builds the error response for invalid ones, and truncates responses to the size that the client accepts.
 */
import { type Answer, type DecodedPacket, decode, encode, type OptAnswer } from 'dns-packet';
import type { NameAnswer, NameRecord, Question } from '../../../kubernetes/ports/name-server-port.ts';
import { datagramBytesMax, datagramBytesMin } from './limits.ts';

export interface Query {
  readonly question: Question;
  /** The id, the flag and the question are copied to the response. */
  readonly id: number;
  readonly wantsRecursion: boolean;
  readonly questionBytes: Uint8Array;
  /** True if the client supports EDNS. Then the response contains EDNS options, too. */
  readonly hasOptions: boolean;
  /** The maximum size of a datagram that the client accepts. */
  readonly datagramBytes: number;
}

export type Reading =
  | { readonly type: 'query'; readonly query: Query }
  | { readonly type: 'refused'; readonly reply: Uint8Array }
  /** The message needs no response. */
  | { readonly type: 'nothing' };

const headerBytes = 12;
const codes = { NOERROR: 0, FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5 } as const;
type Code = keyof typeof codes;

const flags = { response: 0x8000, authoritative: 0x0400, truncated: 0x0200, recursion: 0x0100, available: 0x0080 };
/** A compression pointer to the name in the question section, which begins right after the header. */
const questionPointer = Buffer.from([0xc0, headerBytes]);
/** A question can be followed by EDNS options and a signature. */
const additionalsMax = 2;
const badVersion = 1;

export function readQuery(bytes: Buffer): Reading {
  if (bytes.length < headerBytes) return { type: 'nothing' };
  const id = bytes.readUInt16BE(0);
  const sent = bytes.readUInt16BE(2);
  // Responses are ignored. Otherwise, two servers could answer each other's messages forever.
  if ((sent & flags.response) !== 0) return { type: 'nothing' };
  const refuse = (code: Code, question?: Uint8Array): Reading => ({
    type: 'refused',
    reply: joined(header(id, sent & 0x7900, codes[code], [question === undefined ? 0 : 1, 0, 0, 0]), question),
  });
  if ((sent & 0x7800) !== 0) return refuse('NOTIMP');
  const [questions, answers, authorities, additionals = 0] = [4, 6, 8, 10].map((at) => bytes.readUInt16BE(at));
  if (questions !== 1 || answers !== 0 || authorities !== 0 || additionals > additionalsMax) return refuse('FORMERR');
  const packet = decoded(bytes);
  const end = endOfQuestion(bytes);
  const [asked] = packet?.questions ?? [];
  if (packet === null || end === null || asked === undefined) return refuse('FORMERR');
  const questionBytes = Buffer.from(bytes.subarray(headerBytes, end));
  if (asked.class !== 'IN') return refuse('REFUSED', questionBytes);
  const options = packet.additionals?.find((each): each is OptAnswer => each.type === 'OPT');
  const query: Query = {
    question: { name: asked.name === '.' ? '' : asked.name, type: asked.type },
    id,
    wantsRecursion: (sent & flags.recursion) !== 0,
    questionBytes,
    hasOptions: options !== undefined,
    datagramBytes: Math.min(datagramBytesMax, Math.max(datagramBytesMin, options?.udpPayloadSize ?? 0)),
  };
  if ((options?.ednsVersion ?? 0) === 0) return { type: 'query', query };
  const reply = joined(header(id, sent & flags.recursion, 0, [1, 0, 0, 1]), questionBytes, ownOptions(badVersion));
  return { type: 'refused', reply };
}

function decoded(bytes: Buffer): DecodedPacket | null {
  try {
    return decode(bytes);
  } catch {
    return null;
  }
}

/**
 * Returns the offset after the first question, or null if its name is invalid. A compression pointer is invalid here,
 * because there is no earlier name to point to.
 */
function endOfQuestion(bytes: Buffer): number | null {
  let at = headerBytes;
  for (let length = bytes[at] ?? 0; length > 0; length = bytes[at] ?? 0) {
    if (length > 63) return null;
    at += length + 1;
  }
  return at + 5 > bytes.length ? null : at + 5;
}

/**
 * Encodes a response with at most `bytesMax` bytes. Records that do not fit are omitted. Unless they are only
 * additional ones, the client is told to retry over TCP.
 */
export function writeAnswer(query: Query, answer: NameAnswer, bytesMax: number): Uint8Array {
  const options = query.hasOptions ? [ownOptions(0)] : [];
  let left = bytesMax - headerBytes - query.questionBytes.length - (options[0]?.length ?? 0);
  const fitting = (records: readonly NameRecord[]): readonly Uint8Array[] => {
    const parts: Uint8Array[] = [];
    for (const record of records) {
      const part = recordBytes(record, query.question.name);
      if (part.length > left) break;
      left -= part.length;
      parts.push(part);
    }
    return parts;
  };
  const answers = fitting(answer.answers);
  const authorities = fitting(answer.authorities);
  const isCut = answers.length < answer.answers.length || authorities.length < answer.authorities.length;
  const additionals = isCut ? [] : fitting(answer.additionals);
  const counts = [1, answers.length, authorities.length, additionals.length + options.length];
  const reported =
    flags.available |
    (query.wantsRecursion ? flags.recursion : 0) |
    (answer.isAuthoritative ? flags.authoritative : 0) |
    (isCut ? flags.truncated : 0);
  const head = header(query.id, reported, codes[answer.code], counts);
  return joined(head, query.questionBytes, ...answers, ...authorities, ...additionals, ...options);
}

function header(id: number, sent: number, code: number, counts: readonly number[]): Uint8Array {
  const bytes = Buffer.alloc(headerBytes);
  for (const [index, value] of [id, flags.response | sent | code, ...counts].entries()) {
    bytes.writeUInt16BE(value, index * 2);
  }
  return bytes;
}

function recordBytes(record: NameRecord, asked: string): Uint8Array {
  // dns-packet converts the strings of a TXT record to buffers in place, so it gets a copy.
  const copy = (record.type === 'TXT' ? { ...record, data: [...record.data] } : record) as Answer;
  if (record.name !== asked) return encodedRecord(copy);
  return joined(questionPointer, encodedRecord({ ...copy, name: '.' }).subarray(1));
}

function ownOptions(extendedRcode: number): Uint8Array {
  const size = { udpPayloadSize: datagramBytesMax, extendedRcode, ednsVersion: 0, flags: 0, flag_do: false };
  return encodedRecord({ type: 'OPT', name: '.', ...size, options: [] });
}

function encodedRecord(record: Answer): Uint8Array {
  return encode({ type: 'response', answers: [record] }).subarray(headerBytes);
}

function joined(...parts: readonly (Uint8Array | undefined)[]): Uint8Array {
  return Buffer.concat(parts.filter((part) => part !== undefined));
}
