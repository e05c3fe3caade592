/**
 * Decides which HTTP requests the dashboard server accepts. Browsers also run pages from other sites, so each request
 * must meet three conditions. It must be addressed to this server, not to another name that resolves to it (DNS
 * rebinding). It must come from the dashboard's own page. And it must have the secret cookie, which the browser gets in
 * exchange for the token in the address that was printed for the user.
 */

export interface Visit {
  readonly method: string;
  /** The path with its query. */
  readonly target: string;
  /** Headers, with lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
}

export interface Guard {
  readonly port: number;
  /** The token in the printed address. */
  readonly token: string;
  /** The secret in the cookie. */
  readonly secret: string;
  /** Compares texts in constant time. */
  readonly isSame: (left: string, right: string) => boolean;
}

export type Judgement =
  | { readonly type: 'allowed' }
  /**
   * The address has the right token. The browser gets the cookie, and is redirected to the address without the token.
   */
  | { readonly type: 'entered'; readonly cookie: string }
  | { readonly type: 'refused'; readonly status: 401 | 403 | 421; readonly message: string };

const hosts = ['127.0.0.1', 'localhost', '[::1]'] as const;

export function judge({ method, target, headers }: Visit, { port, token, secret, isSame }: Guard): Judgement {
  const { host = '', origin, cookie = '' } = headers;
  // Browsers omit the default port.
  const own = hosts.flatMap((name) => (port === 443 ? [name, `${name}:443`] : [`${name}:${port}`]));
  if (!own.includes(host)) return refused(421, 'this is not an address of the dashboard');
  if (origin !== undefined && origin !== `https://${host}`)
    return refused(403, 'other pages cannot send requests to the dashboard');
  // A browser sends the origin with every request that changes something.
  if (method !== 'GET' && origin === undefined)
    return refused(403, 'a request that changes something must have the header Origin');
  const given = tokenOf(target);
  if (method === 'GET' && given !== null) {
    if (!isSame(given, token)) return refused(401, 'the token in this address is wrong');
    return { type: 'entered', cookie: `${cookieName(port)}=${secret}; Path=/; HttpOnly; Secure; SameSite=Strict` };
  }
  const shown = cookie.split(';').map((part) => part.trim());
  const isKnown = shown.some((part) => isSame(part, `${cookieName(port)}=${secret}`));
  return isKnown
    ? { type: 'allowed' }
    : refused(401, 'this address has no token: open the address that `threemaster dashboard` prints');
}

/**
 * Cookies apply to all ports of a host, so the name contains the port. The prefix prevents other sites from setting the
 * cookie.
 */
export function cookieName(port: number): string {
  return `__Host-threemaster-${port}`;
}

/** Returns the token of `/?token=...`, or null. */
function tokenOf(target: string): string | null {
  return /^\/\?token=([^&]*)$/.exec(target)?.[1] ?? null;
}

function refused(status: 401 | 403 | 421, message: string): Judgement {
  return { type: 'refused', status, message };
}

/** Headers that forbid a response to load anything, and other pages to embed it. The page has a policy of its own. */
export const pageHeaders: Readonly<Record<string, string>> = {
  'content-security-policy': "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-store',
};
