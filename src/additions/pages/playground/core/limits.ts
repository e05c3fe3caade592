/** Nodes of a cluster in the playground. */
export const playgroundNodesMax = 50;
/** Actions in one run of the playground. */
export const playgroundActionsMax = 1_000;
/** Characters of one manifest in the playground. */
export const playgroundManifestMax = 50_000;
/** Characters after the `#` of a link to the playground. Chromium drops addresses above 2 MB. */
export const playgroundAddressMax = 1_000_000;
/** The simulated time of one run of the playground. */
export const playgroundRunMsMax = 86_400_000;
