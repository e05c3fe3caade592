/** Limits of the cluster's DNS server. */

/** How long clients may cache an answer about the cluster: the default of CoreDNS; kubeadm sets 30. */
export const answerTtlSeconds = 5;

/** How many Services of the type ExternalName one question can follow, as in CoreDNS. */
export const aliasesMax = 10;

/** How long questions wait for the first list of Services. */
export const firstListTimeoutMs = 4_000;
