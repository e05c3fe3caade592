/** Limits of one connection to the Kubernetes API or the etcd API. */

/** The open requests and streams of an HTTP/2 connection, and the pipelined requests of one with HTTP/1.1. */
export const streamsPerConnectionMax = 10_000;

/** The requests that are read, handled or answered at the same time. Watches and waits for a lock do not count. */
export const activeRequestsMax = 256;
