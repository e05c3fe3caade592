/** Declares the command `threemaster join`, with which another machine joins a cluster. */
import type { Command } from 'commander';
import { startOptions } from '../../cluster/options/core/table.ts';
import { count } from '../../cluster/options/core/value-types.ts';
import type { Common } from './member-commands.ts';
import { addOptionFlags } from './option-flags.ts';
import type { StartRequest } from './start-request.ts';

interface JoinCommandOptions extends Common {
  readonly server: string;
  readonly token?: string;
  readonly discoveryTokenCaCertHash?: string;
  readonly certificateKey?: string;
  readonly detach: boolean;
}

const { masters, nodes, bind, runtime, dataDirectory, kubeconfigFile, shareWithPods, registryMirrors, cni } =
  startOptions;

const joinOptions = {
  masters: { ...masters, flag: { usage: masters.flag.usage, help: `${masters.help}, on this machine` } },
  nodes: {
    ...nodes,
    ...count(0, 1_000),
    flag: { usage: nodes.flag.usage, help: 'the number of worker nodes, 0 to 1000, on this machine' },
  },
  bind: { ...bind, help: 'the address that this machine advertises (default: the one on the route to --server)' },
  dataDirectory: {
    ...dataDirectory,
    help: 'the folder for the certificate and persistent volumes of this machine',
  },
  runtime: { ...runtime, flag: { ...runtime.flag, default: 'the runtime of the cluster' } },
  kubeconfigFile,
  shareWithPods,
  registryMirrors,
  cni,
} as const;

type TakeStart = (options: Common, isDetached: boolean, request: StartRequest) => void;

export function addJoin(command: Command, take: TakeStart): void {
  const given = addOptionFlags(command, joinOptions);
  command
    .description('add masters and nodes on this machine to a remote cluster that uses an external etcd')
    .requiredOption('--server <url>', 'the API server URL of the cluster, such as https://10.0.0.1:6443')
    .option('--token <token>', 'the join token from `threemaster token` (default: THREEMASTER_TOKEN)')
    .option('--discovery-token-ca-cert-hash <hash>', 'the hash of the cluster CA, used to verify the server')
    .option('--certificate-key <key>', 'the key that decrypts the shared control-plane certificates')
    .option('--detach', 'return when the machine is ready, and keep it running in the background', false)
    .action((options: JoinCommandOptions) => {
      const { discoveryTokenCaCertHash: caCertHash, certificateKey } = options;
      const trust = {
        ...(caCertHash === undefined ? {} : { caCertHash }),
        ...(certificateKey === undefined ? {} : { certificateKey }),
      };
      const { server, token = '', detach } = options;
      take(options, detach, { join: { server, token, ...trust }, ...given() });
    });
}
