/** The error for what a pod can only do in real time. */

export function notSimulated(what: string, instead = 'leave out the option simulated'): Error {
  const message = `a simulated pod cannot use ${what}: ${instead}`;
  return Object.assign(new Error(message), { code: 'ERR_NOT_SIMULATED' });
}
