/**
 * The files in the folder that `threemaster envtest` prints. Tests ask for the help of both servers before each start,
 * so a shell answers that, which takes a few milliseconds.
 */

import { quoted } from '../../../base/shell-word.ts';
import { optionVariables } from './envtest-options.ts';
import { binaryVersionFlag, etcdFlags, serverFlags } from './flag-tables.ts';
import { effectiveEtcdFlags, effectiveFlags } from './ineffective-flags.ts';
import type { FlagTable } from './read-flags.ts';
import { versionText } from './versions.ts';

export interface ProgramPlace {
  /** The Node.js that runs the programs. */
  readonly node: string;
  /** The bundle of program.ts. */
  readonly program: string;
  /** Absolute. */
  readonly folder: string;
  /** The folder with the sockets of clusters, and the key of the usual cluster in their names. */
  readonly sockets: string;
  readonly key: string;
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
export function programFiles(place: ProgramPlace): readonly ProgramFile[] {
  const isEffective = (name: string): boolean => effectiveFlags.has(name);
  return [
    { name: 'etcd', text: serverScript(place, 'etcd'), isProgram: true },
    {
      name: 'etcd.help',
      text: helpOf(etcdFlags, place.version, (name) => effectiveEtcdFlags.has(name)),
      isProgram: false,
    },
    { name: 'kube-apiserver', text: serverScript(place, 'kube-apiserver'), isProgram: true },
    { name: 'kube-apiserver.help', text: helpOf(serverFlags, place.version, isEffective), isProgram: false },
    { name: 'kubectl', text: kubectlScript, isProgram: true },
  ];
}

/**
 * Returns a script that hands its arguments to a process that waits, without starting Node.js. If none waits, or if the
 * user wants another cluster than the usual one, the script starts the program in Node.js. When the script is asked to
 * end, that process closes its port first. The signal interrupts the reading, which then goes on.
 */
function serverScript(place: ProgramPlace, name: 'etcd' | 'kube-apiserver'): string {
  const { node, program, folder, sockets, key, release } = place;
  return `#!/bin/sh
for word in "$@"; do
  case $word in
    --help | -help | -h) exec cat ${quoted(`${folder}/${name}.help`)} ;;
    --version | -version | --version=[1tTr]*) echo ${quoted(versionText(name, release))}; exit 0 ;;
  esac
done
sockets=${quoted(sockets)}
is_asked=

# Is process $1 running and not stopped, and are its ports and files those of this process?
is_near() {
  [ -p "$sockets/pipe-$1-${name}-in" ] && kill -0 "$1" 2>/dev/null || return 1
  if [ ! -e /proc/self/ns/net ]; then
    case $(ps -o stat= -p "$1" 2>/dev/null) in
      *[TZ]*) return 1 ;;
    esac
    return 0
  fi
  for space in net mnt pid; do
    [ "/proc/$1/ns/$space" -ef "/proc/self/ns/$space" ] || return 1
  done
  read -r state <"/proc/$1/stat" || return 1
  case $state in
    *') '[TtZ]' '*) return 1 ;;
  esac
}

# Gives the arguments to process $1, and prints what it says until this script ends.
meet() {
  pipe=$sockets/pipe-$1-${name}
  shift
  exec 4>"$pipe-in"
  printf '%s\\n' "$#" "$$" "$PWD" "$@" >&4
  trap 'is_asked=yes; echo end >&4' TERM INT
  while :; do
    if IFS= read -r line; then
      case $line in
        exit*) exit "\${line#exit }" ;;
        *) printf '%s\\n' "\${line#?}" >&2 ;;
      esac
    elif [ -n "$is_asked" ]; then
      is_asked=
    else
      exit 1
    fi
  done <"$pipe-out"
}

${name === 'etcd' ? findWaiting(key, program) : `set -- --${binaryVersionFlag}=${release} "$@"\n${findEtcd}`}
exec ${quoted(node)} ${quoted(program)} ${name} "$@"
`;
}

/** A process that is older than `program` has the code from before an upgrade. */
function findWaiting(key: string, program: string): string {
  return `if [ -z "${optionVariables.map((name) => `$${name}`).join('')}" ] && [ "$THREEMASTER_STANDBY" != off ]; then
  for socket in "$sockets/waiting-${key}-"*; do
    pid=\${socket##*-}
    [ ${quoted(program)} -nt "$socket" ] && continue
    if is_near "$pid" && mv "$socket" "$sockets/taken-$pid" 2>/dev/null; then meet "$pid" "$@"; fi
  done
fi`;
}

const findEtcd = `port=
for word in "$@"; do
  case $word in
    --etcd-servers=http://127.0.0.1:*) port=\${word##*:} ;;
  esac
done
if [ -n "$port" ] && [ -f "$sockets/port-$port" ]; then
  read -r pid <"$sockets/port-$port"
  if is_near "$pid"; then meet "$pid" "$@"; fi
fi`;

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
