// A gateway actor caches the revoked tokens. It lists them when it starts, and then follows a watch.
// Bug: the watch starts at the current revision instead of that of the list. After a restart, the gateway never
// learns of a token that is revoked between the two requests.
// Cause: the trace shows the gateway's list, then the revocation of the token, and then the start of the watch.
import assert from 'node:assert/strict';
import { tap } from 'rxjs';
import { defineActor } from 'threemaster';

const gateway = defineActor(import.meta.url, async ({ args, store }) => {
  const { keyValues, revision } = await store.range({ start: 'revoked/', end: 'revoked0' }); // @list
  const revoked = new Set(keyValues.map(({ key }) => key));
  const changes$ = args.hasBug ? store.watch('revoked/') : store.watch('revoked/', revision + 1);
  return {
    asks: { allows: (token) => !revoked.has(`revoked/${token}`) },
    run: () => changes$.pipe(tap(({ keyValue }) => revoked.add(keyValue.key))),
  };
});

export function revocations(hasBug) {
  const tokens = [];
  async function revoke({ cluster, random }) {
    const token = `token-${random.uint32()}`;
    await cluster.store.put(`revoked/${token}`, 'logout');
    tokens.push(token);
  }
  return {
    masters: 3,
    nodes: 0,
    controllers: [],
    scheduler: false,
    seconds: 4,
    settleMs: 20_000,
    async setup(cluster) {
      await cluster.spawn('gateway', gateway, { args: { hasBug } });
      await cluster.sleep(200);
    },
    workloads: [{ run: revoke, clients: 2, rate: 10 }],
    async check(cluster) {
      for (const token of tokens)
        assert(!(await cluster.actor('gateway').ask('allows', token)), `the gateway ignores revoked/${token}`);
    },
  };
}

export default revocations(true);

export const faults = {
  steps: [
    { at: '1s', kill: 'actor gateway', for: '300ms' },
    { at: '1100ms', delay: 'actor gateway', by: '200ms', for: '2s' },
  ],
};
export const symptom = /the gateway ignores/;
export const cause = [
  /gateway +(killed|crashed|restarted)[^]*gateway +>.*@list/,
  /ignores (revoked\/token-\d+)[^]*put \1\b/,
  /gateway +(killed|crashed|restarted)[^]*gateway +>.*(watch|subscribe).*revoked\//,
];
