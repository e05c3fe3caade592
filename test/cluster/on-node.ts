/** The readers of options and manifests, with the operating system of this process. */

import * as options from '../../src/cluster/options/check-options.ts';
import * as etcd from '../../src/cluster/options/etcd-options.ts';
import * as manifests from '../../src/cluster/options/manifest.ts';
import type { ClusterOptions } from '../../src/cluster/options/options.ts';
import { nodeSystem } from '../../src/platform/cluster/node-system.ts';

export const checkOptions = (given: ClusterOptions) => options.checkOptions(given, nodeSystem);
export const checkEtcdOptions = (given: etcd.EtcdOptions) => etcd.checkEtcdOptions(given, nodeSystem.pem);
export const manifestText = (given: manifests.Manifest) => manifests.manifestText(given, nodeSystem);
