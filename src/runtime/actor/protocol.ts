/**
 * The types for protocols. A protocol declares three maps. The types in this file derive the
 * bodies of messages from them. Bodies are plain data with a `type`. The address of an actor carries its protocol, so
 * the compiler checks each message from its sender (messages.ts) to its receiver (input.ts).
 *
 *   interface TableProtocol extends Protocol {
 *     tells: { put: Row };
 *     asks: { range: { request: RangeRequest; reply: RangeReply } };
 *     streams: { watch: { request: WatchRequest; item: WatchItem } };
 *   }
 */

export interface Protocol {
  readonly tells: object;
  readonly asks: object;
  readonly streams: object;
}

/** The protocol of an actor of any type: hosts and users' actors pass on messages that they do not know. */
export interface AnyProtocol extends Protocol {
  readonly tells: Readonly<Record<string, unknown>>;
  readonly asks: Readonly<Record<string, { readonly request: unknown; readonly reply: unknown }>>;
  readonly streams: Readonly<Record<string, { readonly request: unknown; readonly item: unknown }>>;
}

declare const understood: unique symbol;

/**
 * The address of an actor that understands the protocol `P`. At runtime, it is only the path of the actor, so it can be
 * sent, stored and compared like any text.
 */
export type ActorPath<P extends Protocol> = string & { readonly [understood]: P };

/**
 * Returns the address of the actor at `path`. Only this function gives a path its protocol. Call it where the paths of
 * actors are defined: beside the protocol, or in the topology.
 */
export function actorAt<P extends Protocol>(path: string): ActorPath<P> {
  return path as ActorPath<P>;
}

/** The body of a tell: `{ type, message }`. */
export type Tell<P extends Protocol> = {
  [Type in keyof P['tells'] & string]: { readonly type: Type; readonly message: P['tells'][Type] };
}[keyof P['tells'] & string];

/** The body of an ask: `{ type, request }`. */
export type Ask<P extends Protocol> = {
  [Type in keyof P['asks'] & string]: { readonly type: Type; readonly request: RequestOf<P['asks'][Type]> };
}[keyof P['asks'] & string];

/** The body that opens a stream: `{ type, request }`. */
export type Subscribe<P extends Protocol> = {
  [Type in keyof P['streams'] & string]: { readonly type: Type; readonly request: RequestOf<P['streams'][Type]> };
}[keyof P['streams'] & string];

export type RequestOf<Exchange> = Exchange extends { readonly request: infer Request } ? Request : never;
export type ReplyOf<Exchange> = Exchange extends { readonly reply: infer Reply } ? Reply : never;
export type ItemOf<Exchange> = Exchange extends { readonly item: infer Item } ? Item : never;

/** Any message body. */
export interface Body {
  readonly type: string;
  readonly message?: unknown;
  readonly request?: unknown;
}
