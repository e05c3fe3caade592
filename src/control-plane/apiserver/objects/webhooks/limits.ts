/** Bounds of calls to webhooks. */

/** The size of a webhook's response. The response to a conversion contains all objects of a list. */
export const webhookResponseBytesMax = 64 * 1024 * 1024;

/** The time limit of an admission webhook whose configuration sets none, as in kube-apiserver. */
export const admissionTimeoutSeconds = 10;

/** The time limit of a conversion webhook, as in kube-apiserver. */
export const conversionTimeoutMs = 30_000;

/**
 * The number of calls to a conversion webhook for one step of a request. Each version and each object that changes in
 * the meantime can need one.
 */
export const conversionRoundsMax = 1_000;

/** The number of bytes of an invalid reply that the client's error message contains. */
export const shownResponseBytesMax = 2_048;
