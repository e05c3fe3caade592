/** The entry points that end differently in a pod, by their titles. docs/reference/shell.md lists each for users. */

import { isDeepStrictEqual } from 'node:util';
import type { Outcome } from './entry-point.ts';

export type Difference = { readonly title: RegExp } /** What the pod must say. */ & (
  | { readonly message: RegExp }
  /** A silent difference states what the pod does. */
  | { readonly isExpected: (inPod: Outcome, real: Outcome) => boolean }
);

const obstacle = /not support/;

function endsWith(exitCode: number, ...seen: readonly string[]): (inPod: Outcome) => boolean {
  return (inPod) => isDeepStrictEqual(inPod, { exitCode, seen });
}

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
  { title: /^busybox.*\. settings/, isExpected: endsWith(0, 'seen [0] [set]') },
  {
    title: /^busybox.*app\.port/,
    isExpected: ({ exitCode, seen }, real) =>
      isDeepStrictEqual({ exitCode, seen: seen.filter((line) => line !== 'app.port=1') }, real),
  },
  { title: /^busybox.*wait -n/, isExpected: endsWith(0, 'seen [3]') },
  { title: /^(?:bash|dash \["bash").*1 \/ 0/, isExpected: endsWith(2) },
  { title: /^(?:bash|dash \["bash").*return 3/, isExpected: endsWith(3) },
  { title: /^dash \["bash".*readonly NAME/, isExpected: endsWith(1) },
];
