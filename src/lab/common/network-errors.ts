/** Recognizes the errors with which sockets, `fetch` and HTTP clients meet a fault. */

/** The request has not left. */
const unsent = /^(ECONNREFUSED|E(HOST|NET)UNREACH|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT)$/;
const interrupted = /^(ECONN(RESET|ABORTED)|EPIPE|ETIMEDOUT|UND_ERR_(SOCKET|(HEADERS|BODY)_TIMEOUT)|TimeoutError)$/;
const causesMax = 8;

/** Returns undefined if no fault of a network or a server explains an error or one of its causes. */
export function networkOutcome(error: unknown, depth = 0): 'refused' | 'unclear' | undefined {
  if (typeof error !== 'object' || error === null || depth === causesMax) return undefined;
  const { code, name, cause } = error as NodeJS.ErrnoException;
  if (unsent.test(String(code))) return 'refused';
  return [code, name].some((each) => interrupted.test(String(each))) ? 'unclear' : networkOutcome(cause, depth + 1);
}
