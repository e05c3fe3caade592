/** The options of Node.js that a simulated container can have. */
import { notSimulated } from './not-simulated.ts';

/** These only change warnings, stack traces or the order of addresses, or ask for what a container has anyway. */
const harmless =
  /^--(?:enable-source-maps|no-(?:warnings|deprecation)|(?:trace|pending)-.+|disable-warning=.*|(?:no-)?experimental-(?!loader).+|unhandled-rejections=(?:throw|strict)|dns-result-order=.*|(?:no-)?network-family-autoselection.*|expose-gc|tls-.+|openssl-legacy-provider)$/;

/** Throws for an option that would change what the program does. */
export function checkNodeFlags(flags: readonly string[]): void {
  const other = flags.find((flag) => !harmless.test(flag));
  if (other !== undefined)
    throw notSimulated(`the option ${other} of Node.js`, 'remove it, or leave out the option simulated');
}
