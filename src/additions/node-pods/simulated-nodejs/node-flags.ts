/** The command-line options of Node.js that the program of a pod can have in a simulation. */
import { warnOnce } from '../projects/image-project.ts';

/** These only change warnings, stack traces or the order of addresses, or ask for what a container has anyway. */
const harmless =
  /^--(?:enable-source-maps|no-(?:warnings|deprecation)|(?:trace|pending)-.+|disable-warning=.*|experimental-(?!loader|permission|default-type).+|unhandled-rejections=(?:throw|strict)|dns-result-order=.*|(?:no-)?network-family-autoselection.*|expose-gc|tls-.+)$/;

/** Warns of each option that would change what the program does. */
export function warnOfNodeFlags(flags: readonly string[]): void {
  for (const flag of flags.filter((each) => !harmless.test(each)))
    warnOnce(
      `a pod in simulation ignores the option ${flag.split('=')[0]} of Node.js: test what depends on it on threads`,
    );
}
