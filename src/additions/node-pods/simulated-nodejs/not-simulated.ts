/**
 * The error that the program of a pod gets when it uses a feature of Node.js that works only in a real-time cluster,
 * not in a simulation.
 */

export const inAnotherPod = 'run that code in another container, or leave out the option simulated';

export function notSimulated(what: string, instead = 'leave out the option simulated'): Error {
  const message = `a pod in simulation cannot use ${what}: ${instead}`;
  return Object.assign(new Error(message), { code: 'ERR_NOT_SIMULATED' });
}

/** Returns functions with these names that throw `ERR_NOT_SIMULATED`. */
export function refusals(names: readonly string[], what: string, instead?: string): object {
  function refuse(): never {
    throw notSimulated(what, instead);
  }
  return Object.fromEntries(names.map((name) => [name, refuse]));
}
