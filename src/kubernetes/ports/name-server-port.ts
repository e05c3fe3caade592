/**
 * The NameServer port receives DNS questions over UDP and TCP for the DNS actor, and sends its answers, so that the
 * actor does not deal with the binary format. The port refuses malformed questions (RFC 1035) itself. It shortens
 * answers to the size that the client accepts. It asks the machine's name servers for names that do not belong to the
 * actor.
 *
 * A port is an actor's interface to I/O: the actor sends it commands and receives events from it.
 */

export interface Question {
  /** The name without its final dot, in the letters of the question. Empty for the root. */
  readonly name: string;
  /** The record type, such as `A` or `SRV`, or `UNKNOWN_65` for a type without a name. */
  readonly type: string;
}

interface ServiceRecord {
  readonly priority: number;
  readonly weight: number;
  readonly port: number;
  readonly target: string;
}

/** The start of authority. Names have no final dot, and times are in seconds. */
interface AuthorityRecord {
  readonly mname: string;
  readonly rname: string;
  readonly serial: number;
  readonly refresh: number;
  readonly retry: number;
  readonly expire: number;
  /** How long clients can remember that a name does not exist. */
  readonly minimum: number;
}

export type NameRecord = { readonly name: string; readonly ttl: number } & (
  | { readonly type: 'A' | 'AAAA' | 'CNAME' | 'NS' | 'PTR'; readonly data: string }
  | { readonly type: 'TXT'; readonly data: readonly string[] }
  | { readonly type: 'MX'; readonly data: { readonly preference: number; readonly exchange: string } }
  | { readonly type: 'SRV'; readonly data: ServiceRecord }
  | { readonly type: 'SOA'; readonly data: AuthorityRecord }
);

export type AnswerCode = 'NOERROR' | 'SERVFAIL' | 'NXDOMAIN' | 'NOTIMP' | 'REFUSED';

export interface NameAnswer {
  readonly code: AnswerCode;
  /** True for names in a zone of this server. */
  readonly isAuthoritative: boolean;
  readonly answers: readonly NameRecord[];
  readonly authorities: readonly NameRecord[];
  /** Records that can be omitted if there is no room. */
  readonly additionals: readonly NameRecord[];
}

/** The answer if the server cannot answer now, but perhaps later. */
export const serverFailure: NameAnswer = {
  code: 'SERVFAIL',
  isAuthoritative: false,
  answers: [],
  authorities: [],
  additionals: [],
};

export type NameServerCommand =
  /** Listens on the same port for UDP and TCP. The result is `listening` or `failed`. */
  | { readonly type: 'listen'; readonly host: string; readonly port: number }
  | { readonly type: 'answer'; readonly query: number; readonly answer: NameAnswer }
  /**
   * Answers with the result of the machine for `question`, after the records that led to it. The machine's hosts file
   * is used first, and then, unless the name `isLocal`, its name servers.
   */
  | {
      readonly type: 'forward';
      readonly query: number;
      readonly question: Question;
      readonly before: readonly NameRecord[];
      readonly isLocal: boolean;
    };

export type NameServerEvent =
  | { readonly type: 'listening'; readonly host: string; readonly port: number }
  | { readonly type: 'failed'; readonly host: string; readonly port: number; readonly message: string }
  /** A question, which needs one `answer` or `forward`. */
  | { readonly type: 'asked'; readonly query: number; readonly question: Question };
