/** The entry points that end differently in a pod, by their titles. docs/reference/shell.md lists each for users. */

export interface Difference {
  readonly title: RegExp;
  /** What the pod must say. Without it, the difference is silent. */
  readonly message?: RegExp;
}

const obstacle = /not support/;

export const differences: readonly Difference[] = [
  { title: /set -C|alias hello|getopts|hash node|umask 077|ulimit/, message: obstacle },
  { title: /^(?!dash \["sh").*(?:cat <\(|exec -a)/, message: obstacle },
  { title: /^busybox.*\[\[ (?:-n )?\$WORDS/, message: obstacle },
  {
    title: /^(?:bash|dash \["bash").*(?:declare -i|@Q|BASH_VERSION|PIPESTATUS|\|&|;&|pushd|shopt|DEBUG|eval 'if')/,
    message: obstacle,
  },
  { title: /"npm","start","--mode"|"npm","restart"|"yarn","--prod(?:uction)?","start"/, message: obstacle },
  { title: /"pnpm","(?:absent|x)"|cd sub && exec pnpm exec/, message: /no bin of the project|not in the PATH/ },
  // The container fails either way, but with another exit code.
  { title: /"docker-entrypoint.sh","(?:tool|\.\/(?:run-)?entry)"/, message: /cannot execute|not in the PATH/ },
  { title: /"#!\/usr\/bin\/env \w+\\r/, message: /CRLF/ },
  // The pod follows Alpine's build of BusyBox, and the judge is Debian's.
  { title: /^busybox.*(?:\. settings|app\.port)/ },
  { title: /^busybox.*wait -n/ },
  { title: /^(?:bash|dash \["bash").*(?:1 \/ 0|return 3)|^dash \["bash".*readonly NAME/ },
];
