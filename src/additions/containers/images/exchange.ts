/**
 * Requests to a registry, as flows: generators that yield a request and are resumed with the response. They contain no
 * sockets and Promises, so they can be tested with a table of responses.
 */

import { type Credential } from '../../../node/images/content.ts';
import { parseObject } from '../../../node/images/json-object.ts';
import { basicHeader, type Challenge, parseChallenges } from './challenge.ts';

export interface RegistryRequest {
  readonly method: 'GET' | 'HEAD' | 'POST' | 'PATCH' | 'PUT';
  readonly url: string;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
}

export interface RegistryResponse {
  readonly type: 'response';
  readonly status: number;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  /** The digest of the body. */
  readonly digest: string;
}

/** There is no response, or it cannot be used. */
export interface NoResponse {
  readonly type: 'failed';
  readonly message: string;
}

export type RegistryReply = RegistryResponse | NoResponse;

/** The credentials for a registry, and the last authorization that it has accepted. It changes with each challenge. */
export interface RegistrySession {
  /** Tried in order. */
  readonly credentials: readonly Credential[];
  /** The scope for tokens, such as `repository:shop:pull`. */
  readonly scope: string;
  /** The scheme and host of the registry. Credentials are sent to no other host. */
  readonly origin: string;
  authorization: string | null;
}

/** A step that contains a request. */
type Step = { readonly request: RegistryRequest };

/** `base` is a URL of the registry. */
export function sessionOf(credentials: readonly Credential[], scope: string, base: string): RegistrySession {
  return { credentials, scope, origin: originOf(base), authorization: null };
}

/**
 * Sends a request, and repeats it with the authorization that the registry requires. It tries each credential in order.
 * If the registry uses tokens, it tries an anonymous one at the end. Returns the last response. The accepted
 * authorization is kept for the next step. `ask` creates a step for requests that the caller has not made, such as
 * those for tokens.
 */
export function* authorized<S extends Step, A extends { readonly type: string }>(
  session: RegistrySession,
  step: S,
  ask: (request: RegistryRequest) => S,
): Generator<S, A, A> {
  if (originOf(step.request.url) !== session.origin) return yield step;
  let response = yield withAuthorization(step, session.authorization);
  if (!isRefusal(response)) return response;
  const { url } = step.request;
  const offers = parseChallenges(response.headers['www-authenticate'] ?? '', session.scope);
  const candidates = offers
    .filter((challenge) => challenge.type !== 'bearer' || !isDowngrade(url, challenge.url))
    .flatMap((challenge) => {
      const credentials = challenge.type === 'bearer' ? [...session.credentials, null] : session.credentials;
      return credentials.map((credential) => ({ challenge, credential }));
    });
  for (const { challenge, credential } of candidates) {
    const authorization: string | null = yield* authorizationOf<S, A>(challenge, credential, ask);
    if (authorization === null) continue;
    response = yield withAuthorization(step, authorization);
    if (isRefusal(response)) continue;
    session.authorization = authorization;
    return response;
  }
  return response;
}

function withAuthorization<S extends Step>(step: S, authorization: string | null): S {
  if (authorization === null) return step;
  const { request } = step;
  return { ...step, request: { ...request, headers: { ...request.headers, authorization } } };
}

function isResponse(response: { readonly type: string }): response is RegistryResponse {
  return response.type === 'response';
}

function isRefusal(response: { readonly type: string }): response is RegistryResponse {
  return isResponse(response) && (response.status === 401 || response.status === 403);
}

/**
 * Returns whether a request to `to` would be unencrypted although `from` uses TLS. Credentials must not be sent there.
 */
export function isDowngrade(from: string, to: string): boolean {
  return from.startsWith('https:') && !to.startsWith('https:');
}

function originOf(url: string): string {
  const origin = /^https?:\/\/[^/]+/.exec(url)?.[0].toLowerCase() ?? '';
  return origin.replace(origin.startsWith('https:') ? /:443$/ : /:80$/, '');
}

function* authorizationOf<S extends Step, A extends { readonly type: string }>(
  challenge: Challenge,
  credential: Credential | null,
  ask: (request: RegistryRequest) => S,
): Generator<S, string | null, A> {
  if (challenge.type === 'basic') return credential === null ? null : basicHeader(credential);
  const headers: Record<string, string> = credential === null ? {} : { authorization: basicHeader(credential) };
  const response = yield ask({ method: 'GET', url: challenge.url, headers });
  if (!isResponse(response) || response.status !== 200) return null;
  const { token, access_token: accessToken } = parseObject(response.body) ?? {};
  const found = typeof token === 'string' && token !== '' ? token : accessToken;
  return typeof found === 'string' && found !== '' ? `Bearer ${found}` : null;
}

/** Describes the response of a registry for users, with its own error message if there is one. */
export function responseText(registry: string, { status, body }: RegistryResponse): string {
  const { errors } = parseObject(body) ?? {};
  const [first] = Array.isArray(errors) ? (errors as { code?: unknown; message?: unknown }[]) : [];
  const words = [first?.code, first?.message].filter((word) => typeof word === 'string' && word !== '').join(': ');
  return `${registry} responded with ${status}${words === '' ? '' : ` ${words.slice(0, 500)}`}`;
}

/** Resolves the header `Location` of a response relative to the URL of the request. */
export function locationOf(url: string, location: string): string {
  if (/^https?:\/\//.test(location)) return location;
  const origin = /^https?:\/\/[^/]+/.exec(url)?.[0] ?? '';
  return location.startsWith('/') ? `${origin}${location}` : `${url.replace(/[^/]*(\?.*)?$/, '')}${location}`;
}
