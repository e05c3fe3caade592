/** Limits of the cluster's DNS server (name-server.ts). A question is one DNS query. */

/**
 * The maximum size of a UDP response: without EDNS (RFC 1035), and for clients that announce a larger one with EDNS.
 */
export const datagramBytesMin = 512;
export const datagramBytesMax = 4_096;

/** A message over TCP. Its length has two bytes. */
export const messageBytesMax = 65_535;

/** Connections over TCP. Beyond this number, the connection with the oldest question is closed. */
export const connectionsMax = 128;

/** Connections without activity are closed after this time. */
export const connectionIdleMs = 10_000;

/** Questions of one connection that are being answered. Additional ones are not read until then. */
export const connectionQuestionsMax = 64;

/** Questions that are being answered. Additional ones get no response, and their clients retry. */
export const questionsMax = 4_096;

/**
 * Simultaneous questions to the machine's own name servers, as in CoreDNS; the timeout of one attempt, and the number
 * of attempts.
 */
export const forwardedMax = 1_000;
export const forwardTimeoutMs = 2_000;
export const forwardAttempts = 2;
