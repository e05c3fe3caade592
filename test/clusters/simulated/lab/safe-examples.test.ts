/**
 * Goal: the examples that promise safety keep it if a write is late, a reply is lost or an actor is paused, each for
 * longer than the actor waits. Method: each fault hits each kind of request that changes their state.
 */
import assert from 'node:assert/strict';
import { expect, test } from 'vitest';
import { queue } from '../../../../examples/actors/queue.ts';
import { replicas } from '../../../../examples/actors/replicas.ts';
import { shards } from '../../../../examples/actors/shards.ts';
import type { FaultStep } from '../../../../src/index.ts';
import { type LabTest, stress } from '../../../../src/lab.ts';

function tickets(): LabTest {
  const offices = ['office-0', 'office-1'];
  const issued = new Set<number>();
  async function draw({ cluster, client }): Promise<void> {
    const number = await cluster.actor(offices[client]).ask('issue');
    assert(!issued.has(number), `ticket ${number} was issued twice`);
    if (number !== null) issued.add(number);
  }
  return {
    kubernetes: false,
    async setup(cluster) {
      for (const name of offices)
        await cluster.spawn(name, new URL('../../../../examples/actors/ticket-office.ts', import.meta.url));
    },
    workloads: [
      {
        run: draw,
        clients: 2,
        rate: 10,
        classify: (error) => (error.name === 'AskFailedError' ? 'indeterminate' : undefined),
      },
    ],
  };
}

/** The store's client waits for 5 s, and one attempt of the API's client for 8 s. */
const subjects = [
  { name: 'ticket office', make: tickets, request: 'put tickets/last', longMs: 7_000 },
  { name: 'queue', make: () => queue(false), request: 'patch secrets/job-*', longMs: 10_000 },
  { name: 'queue', make: () => queue(false), request: 'delete configmaps/job-*', longMs: 10_000 },
  { name: 'shards', make: () => shards(false), request: 'create configmaps', longMs: 10_000 },
  { name: 'replicas', make: () => replicas(false), request: 'tell merge', longMs: 2_000 },
];

const faults: Record<string, (longMs: number) => object> = {
  'late write': (by) => ({ delay: 'that request', by }),
  'lost reply': (duration) => ({ isolate: 'that member', for: duration }),
  pause: (duration) => ({ pause: 'that member', for: duration }),
};

test.for(subjects.flatMap((subject) => Object.keys(faults).map((fault) => ({ fault, ...subject }))))(
  'the $name example survives a $fault at $request',
  async ({ make, request, longMs, fault }) => {
    const step = { when: `any actor sends ${request}`, skip: 2, ...faults[fault](longMs) } as FaultStep;
    const seconds = longMs / 1_000 + 3;
    // With three masters, an actor renews its lease at another one while its write is late.
    const verdict = await stress({ masters: 3, ...make(), seconds, faults: { steps: [step] }, simulated: { seed: 1 } });
    expect(verdict.outcome, verdict.text).toBe('ok');
    expect(verdict.faults).toMatchObject({ faults: [{ prevented: null }] });
  },
);
