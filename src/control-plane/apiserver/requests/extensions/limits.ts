/** Bounds of extension API servers. */

/** The maximum size of a response of an extension API server, except for streams. */
export const extensionResponseBytesMax = 64 * 1024 * 1024;

/**
 * The time limit for such a response, and for the beginning of a stream. It is shorter than the limit of all requests,
 * so that the client's error names the server that was slow.
 */
export const extensionTimeoutMs = 32_000;

/** The maximum size of one event of a watch. */
export const extensionEventBytesMax = 4 * 1024 * 1024;

/** The time limit for the discovery document of an extension API server, as in kube-apiserver. */
export const extensionProbeTimeoutMs = 5_000;

/** The time between two checks of an available extension API server, as in kube-apiserver. */
export const extensionProbeMs = 30_000;

/**
 * The time before an unavailable server is checked again. It doubles with each failure, up to the interval for
 * available servers.
 */
export const extensionRetryMs = 500;

/** Controllers send no requests to a server that has left a request of any client unanswered for this time. */
export const extensionPatienceMs = 2_000;

/**
 * The maximum size of the OpenAPI v2 document of one server. Larger documents are left out of the merged document. The
 * document of kube-apiserver has 4 MiB.
 */
export const extensionSchemasBytesMax = 8 * 1024 * 1024;

/**
 * The maximum age of the OpenAPI v2 documents of available servers when a client requests the merged document. This is
 * the interval of kube-apiserver.
 */
export const extensionSchemasMs = 60_000;
