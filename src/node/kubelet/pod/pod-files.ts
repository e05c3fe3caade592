/**
 * The files by which the containers of a pod know themselves and others. Models kubernetes pkg/kubelet/kubelet_pods.go
 * managedHostsFileContent and nodeHostsFileContent; the other two are made by container runtimes from what the kubelet
 * says.
 */

import type { ContainerFile } from '../../../kubernetes/ports/programs-port.ts';
import type { ContainerConfig, SandboxConfig } from '../../../kubernetes/protocol/runtime.ts';
import { formatResolverFile } from '../../names/resolver-file.ts';

const standardHosts = `127.0.0.1\tlocalhost
::1\tlocalhost ip6-localhost ip6-loopback
fe00::0\tip6-localnet
fe00::0\tip6-mcastprefix
fe00::1\tip6-allnodes
fe00::2\tip6-allrouters
`;

export function podFiles(sandbox: SandboxConfig): readonly ContainerFile[] {
  const { hostname, resolver } = sandbox;
  return [
    { path: '/etc/hostname', text: `${hostname}\n` },
    hostsFile(sandbox),
    ...(resolver === undefined ? [] : [{ path: '/etc/resolv.conf', text: formatResolverFile(resolver) }]),
  ];
}

/** Returns the files of one container: those of its pod, and an empty one for its termination message. */
export function containerFilesOf(sandbox: SandboxConfig, config: ContainerConfig): readonly ContainerFile[] {
  const { terminationMessagePath: path = '' } = config;
  return [...podFiles(sandbox), ...(path === '' ? [] : [{ path, text: '' }])];
}

/** With the machine's network a pod has the machine's names, and its own aliases. */
function hostsFile({ podIp, hostname, ownNames = [hostname], hostAliases = [] }: SandboxConfig): ContainerFile {
  const path = '/etc/hosts';
  const lines = hostAliases.map(({ ip, hostnames }) => `${ip}\t${hostnames.join('\t')}\n`);
  const aliases = lines.length === 0 ? '' : `\n# Entries added by HostAliases.\n${lines.join('')}`;
  if (podIp === null) {
    return { path, head: '# Kubernetes-managed hosts file (host network).\n', machineFile: path, text: aliases };
  }
  const own = `${podIp}\t${ownNames.join('\t')}\n`;
  return { path, text: `# Kubernetes-managed hosts file.\n${standardHosts}${own}${aliases}` };
}
