/**
 * Generates the files that a container gets from its node: `/etc/hostname`, `/etc/hosts`, `/etc/resolv.conf` and the
 * termination log. In Kubernetes, the kubelet writes `/etc/hosts`, and the runtime writes the hostname and resolv.conf.
 * Models kubernetes pkg/kubelet/kubelet_pods.go managedHostsFileContent and nodeHostsFileContent.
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

/** A `hostNetwork` pod gets the host's `/etc/hosts`, followed by its own `hostAliases`. */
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
