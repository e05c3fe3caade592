/**
 * The names of the files in a data directory. Users can keep other files there, also in its subfolders.
 *
 *   cluster.json        the cluster's id, its masters (member-list.ts), and whether its first start was finished
 *   identity.json       certificate authority, token, ports (identity.ts)
 *   kubeconfig          for kubectl
 *   lock                names the process that uses the folder; lock.held is locked by it (process-lock.ts)
 *   reserve             space for the files above, so that a cluster can start on a full disk
 *   restore-incomplete  exists while a snapshot is being restored (restore-marker.ts)
 *   master-N/           the log of a replica; removed when that master leaves, but kept when a recovery replaces it
 *   watermark.ID        how far the log of a replica has come, to notice an older copy of its folder
 *   before-upgrade/     a copy from before the first start of this version, if its quota was in doubt (log-checks.ts)
 *   nodes/              the files of real programs in pods; removed at the next start
 *   volumes/            persistent volumes of real programs; volumes/nodes/NODE/ has the host paths of a node
 *   registry/           images that were pushed to the cluster's own registry
 *   etcd/               certificates for clients of etcd
 *   webhooks/           certificate and key for the user's webhook server (webhooks.ts)
 *   extensions/         certificate and key for the user's extension API server (extensions.ts)
 */

export const clusterFileName = 'cluster.json';
export const identityFileName = 'identity.json';
export const kubeconfigFileName = 'kubeconfig';
export const restoreMarkerName = 'restore-incomplete';
/** The beginning of the text in that marker. */
export const restoreCommand = 'threemaster snapshot restore';
export const kernelLockName = 'lock.held';

export const upgradeCopyFolder = 'before-upgrade';
export const upgradeDraftFolder = `${upgradeCopyFolder}.draft`;
export const nodesFolder = 'nodes';
/** Follows the name of a node in that of its folder, and is followed by a random part. */
export const nodeFolderSuffix = '.run';
export const volumesFolder = 'volumes';
/** Is inside of `volumesFolder`. */
export const nodeDisksFolder = 'nodes';
export const registryFolder = 'registry';
export const etcdFolder = 'etcd';
export const webhooksFolder = 'webhooks';
export const extensionsFolder = 'extensions';

/** All folders except those of replicas. */
export const ownFolders: readonly string[] = [
  upgradeCopyFolder,
  upgradeDraftFolder,
  nodesFolder,
  volumesFolder,
  registryFolder,
  etcdFolder,
  webhooksFolder,
  extensionsFolder,
];

export const replicaFolder = /^master-\d+$/;
/** The folder of a replica, or its watermark. */
export const replicaFile = /^(master-|watermark\.)\d+$/;

/** Files or folders that we create, including the temporary ones that a killed process may have left. */
export interface OwnEntry {
  readonly name: RegExp;
  /** The entries that Threemaster creates in this folder. Absent if the whole folder belongs to it. */
  readonly inside?: readonly OwnEntry[];
}

export const lockFiles: OwnEntry = { name: /^lock(\.held|\.[\da-f-]{36}(\.stale)?)?$/ };
export const nodeFolders: OwnEntry = { name: /^nodes$/, inside: [{ name: /\.run-[A-Za-z\d]{6}$/ }] };

/** Everything but the lock files. `cluster.json` comes last, so that a removal can be repeated. */
export const clusterEntries: readonly OwnEntry[] = [
  nodeFolders,
  // The handle of each persistent volume has a slash.
  { name: /^volumes$/, inside: [{ name: /%2f|^nodes$/ }] },
  { name: /^registry$/, inside: [{ name: /^(blobs|documents|uploads)$/ }] },
  { name: /^etcd$/, inside: [{ name: /^(ca\.crt|client\.crt|client\.key)$/ }] },
  { name: /^(webhooks|extensions)$/, inside: [{ name: /^tls\.(crt|key)$/ }] },
  { name: replicaFolder },
  { name: /^(kubeconfig|reserve|restore-incomplete)$/ },
  { name: /^(before-upgrade|watermark\.\d+|identity\.json)(\.draft)?$/ },
  { name: /^cluster\.json(\.draft)?$/ },
];

/** Returns whether a cluster uses this name at the top level. The file systems of macOS and Windows ignore case. */
export function isOwnName(name: string): boolean {
  return [...clusterEntries, lockFiles].some((entry) => entry.name.test(name.toLowerCase()));
}

/** Returns those of the names in a folder that show that a cluster has existed there. */
export function clusterRemains(names: readonly string[]): string[] {
  return names.filter((name) => name === identityFileName || replicaFile.test(name)).sort();
}
