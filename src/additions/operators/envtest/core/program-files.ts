/**
 * Generates the files in the folder that `threemaster envtest` prints: shell scripts named `etcd`, `kube-apiserver` and
 * `kubectl`, which envtest runs in place of the real binaries. envtest asks both servers for their help before each
 * start, so the scripts answer that themselves, which takes only a few milliseconds.
 */

import { quoted } from '../../../../base/shell-word.ts';
import { binaryVersionFlag, etcdFlags, serverFlags } from './flag-tables.ts';
import { effectiveEtcdFlags, effectiveFlags } from './ineffective-flags.ts';
import type { FlagTable } from './read-flags.ts';
import { versionText } from './versions.ts';

export interface ProgramPaths {
  /** The Node.js that runs the programs. */
  readonly node: string;
  /** The bundle of program.ts. */
  readonly program: string;
  /** Absolute. */
  readonly folder: string;
  /** The version of Threemaster. */
  readonly version: string;
  /** The release of Kubernetes for which the programs stand, such as `1.34`. */
  readonly release: string;
}

export interface ProgramFile {
  readonly name: string;
  readonly text: string;
  readonly isProgram: boolean;
}

/** Returns the files. Each server has its help in a file beside it. */
export function programFiles(paths: ProgramPaths): readonly ProgramFile[] {
  const isEffective = (name: string): boolean => effectiveFlags.has(name);
  return [
    { name: 'etcd', text: serverScript(paths, 'etcd'), isProgram: true },
    {
      name: 'etcd.help',
      text: helpOf(etcdFlags, paths.version, (name) => effectiveEtcdFlags.has(name)),
      isProgram: false,
    },
    { name: 'kube-apiserver', text: serverScript(paths, 'kube-apiserver'), isProgram: true },
    { name: 'kube-apiserver.help', text: helpOf(serverFlags, paths.version, isEffective), isProgram: false },
    { name: 'kubectl', text: kubectlScript, isProgram: true },
  ];
}

/** Returns whether a text is that of one of these files, whichever version has written it. */
export function isProgramFileText(text: string): boolean {
  return /^This is the \S+ of threemaster |^#!\/bin\/sh\n[^]*(?:etcd|kube-apiserver)\.help\b/.test(text);
}

/** Returns a script that responds to requests for the help and the version, and otherwise runs the program. */
function serverScript({ node, program, folder, release }: ProgramPaths, name: 'etcd' | 'kube-apiserver'): string {
  const words = name === 'etcd' ? name : `${name} --${binaryVersionFlag}=${release}`;
  return `#!/bin/sh
for word in "$@"; do
  case $word in
    --help | -help | -h) exec cat ${quoted(`${folder}/${name}.help`)} ;;
    --version | -version | --version=[1tTr]*) echo ${quoted(versionText(name, release))}; exit 0 ;;
  esac
done
exec ${quoted(node)} ${quoted(program)} ${words} "$@"
`;
}

/** Runs the kubectl of the machine: the first one in PATH that is not such a script. */
const kubectlScript = `#!/bin/sh
IFS=:
for folder in $PATH; do
  if [ -x "$folder/kubectl" ] && [ ! -e "$folder/kube-apiserver.help" ]; then exec "$folder/kubectl" "$@"; fi
done
echo 'kubectl: there is no kubectl in PATH; install one: https://kubernetes.io/docs/tasks/tools' >&2
exit 127
`;

function helpOf(
  { program, switches, valued }: FlagTable,
  version: string,
  isEffective: (name: string) => boolean,
): string {
  const flags = [...switches, ...valued].filter((name) => name !== 'help' && name !== binaryVersionFlag).sort();
  const lines = (names: readonly string[]): string =>
    names.map((name) => `      --${name}${valued.has(name) ? ' value' : ''}\n`).join('');
  return `This is the ${program} of threemaster ${version}, for tests.

Usage:
  ${program} [flags]

Flags:
${lines(flags.filter(isEffective))}
Flags that are accepted, and have no effect here:
${lines(flags.filter((name) => !isEffective(name)))}`;
}
