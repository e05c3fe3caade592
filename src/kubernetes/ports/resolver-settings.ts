/** The DNS configuration of a pod, as in its `/etc/resolv.conf`. Models cri-api runtime/v1 DNSConfig. */

export interface ResolverSettings {
  /** The addresses of the name servers. */
  readonly servers: readonly string[];
  /** The search domains for short names. */
  readonly searches: readonly string[];
  /** For example `ndots:5` and `rotate`. */
  readonly options: readonly string[];
}
