/**
 * Filters the `Upgrade` header of a request that is proxied to a backend, such as a pod. Upgrades to another HTTP
 * version or to TLS (`ofConnection`) are dropped, because they concern the client's connection to the proxy itself.
 */
const ofConnection = /^(h2c|http|tls)(\/|$)/i;

/**
 * Returns the protocols of an `Upgrade` header that a server behind a proxy may switch to. Empty: handle the request as
 * an ordinary one. If a connection switched to HTTP/2 for one request, all later requests on it would reach the same
 * server, whatever their paths are. RFC 9110, section 7.8.
 */
export function switchedProtocols(upgrade: string | undefined): string {
  const offered = (upgrade ?? '').split(',').map((protocol) => protocol.trim());
  return offered.filter((protocol) => protocol !== '' && !ofConnection.test(protocol)).join(', ');
}
