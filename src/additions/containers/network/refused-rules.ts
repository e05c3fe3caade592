/**
 * Finds the parts of a node's nftables rules that nft refuses, so that the others can still be loaded. A part is a
 * Service, or a pod with the limits of its NetworkPolicies. nft names no part in its errors, so they are found by
 * bisection. `../linux/packet-rules.ts` uses this after a failed load.
 */
import type { PacketRulesInput } from './packet-rules.ts';

type Part = { readonly type: 'route'; readonly index: number } | { readonly type: 'pod'; readonly index: number };

/** Remembers refused parts by their content, so that a part is tried again once it has changed. */
export class RefusedRules {
  #known: ReadonlySet<string> = new Set();

  /** Leaves refused Services to the proxy, and closes pods whose limits were refused. */
  without(input: PacketRulesInput): PacketRulesInput {
    if (this.#known.size === 0) return input;
    const has = (part: Part): boolean => this.#known.has(contentOf(input, part));
    return {
      ...input,
      routes: input.routes.filter((_, index) => !has({ type: 'route', index })),
      pods: input.pods.map((pod, index) => (has({ type: 'pod', index }) ? { ...pod, isClosed: true } : pod)),
    };
  }

  /**
   * Finds the refused parts of `input`, and returns how many there are. This generator yields rules to check, and is
   * resumed with whether nft accepts them.
   */
  *find(input: PacketRulesInput): Generator<PacketRulesInput, number, boolean> {
    const routes = input.routes.map((_, index): Part => ({ type: 'route', index }));
    const pods = input.pods.map((_, index): Part => ({ type: 'pod', index }));
    const refused: Part[] = [];
    // Without any part, nft must accept the rest. Otherwise the fault is not in what users write.
    const waiting: (readonly Part[])[] = (yield only(input, [])) ? [[...routes, ...pods]] : [];
    for (let parts = waiting.shift(); parts !== undefined; parts = waiting.shift()) {
      if (parts.length === 0 || (yield only(input, parts))) continue;
      const half = Math.ceil(parts.length / 2);
      if (parts.length === 1) refused.push(...parts);
      else waiting.push(parts.slice(0, half), parts.slice(half));
    }
    this.#known = new Set(refused.map((part) => contentOf(input, part)));
    return refused.length;
  }
}

function only(input: PacketRulesInput, parts: readonly Part[]): PacketRulesInput {
  const numbers = (type: Part['type']): ReadonlySet<number> =>
    new Set(parts.filter((part) => part.type === type).map(({ index }) => index));
  const routes = numbers('route');
  const pods = numbers('pod');
  return {
    ...input,
    routes: input.routes.filter((_, index) => routes.has(index)),
    pods: input.pods.filter((_, index) => pods.has(index)),
  };
}

function contentOf({ routes, pods, limits }: PacketRulesInput, { type, index }: Part): string {
  if (type === 'route') return JSON.stringify(routes[index]);
  const pod = pods[index];
  return JSON.stringify([pod?.link, limits?.[pod?.outerAddress ?? pod?.address ?? '']]);
}
