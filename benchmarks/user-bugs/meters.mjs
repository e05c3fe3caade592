// A meter actor forwards readings to a collector with retries. It numbers them, and the collector acknowledges a
// number that it has already seen without storing the reading again.
// Bug: the numbers start over when the meter restarts, but the collector remembers the highest one. It therefore
// acknowledges new readings as duplicates and drops them.
// Cause: the trace shows a report before the meter's restart, the restart, and the report of the lost reading.
import assert from 'node:assert/strict';
import { defineActor } from 'threemaster';

const collector = defineActor(import.meta.url, ({ store }) => {
  const highest = new Map();
  async function report({ reading, sender, sequence }) {
    if (sequence <= (highest.get(sender) ?? 0)) return;
    await store.put(`readings/${reading}`, sender);
    highest.set(sender, sequence);
  }
  return { concurrency: 1, asks: { report } };
});

const meter = defineActor(import.meta.url, ({ actor, args, name, random }) => {
  const sender = args.hasBug ? name : `${name}-${random.uint32()}`;
  let sequence = 0;
  async function measure(reading) {
    sequence += 1;
    const message = { reading, sender, sequence };
    const attempt = () => actor('collector').ask('report', message, { timeoutMs: 300 }); // @report
    await attempt().catch(attempt);
  }
  return { concurrency: 1, asks: { measure } };
});

export function meters(hasBug) {
  const acknowledged = [];
  async function measure({ cluster, random }) {
    const reading = `reading-${random.uint32()}`;
    await cluster.actor('meter').ask('measure', reading, { timeoutMs: 1000 });
    acknowledged.push(reading);
  }
  return {
    masters: 3,
    nodes: 0,
    controllers: [],
    scheduler: false,
    seconds: 4,
    settleMs: 2000,
    async setup(cluster) {
      await cluster.spawn('collector', collector);
      await cluster.spawn('meter', meter, { args: { hasBug } });
    },
    workloads: [{ run: measure, rate: 10 }],
    async check({ store }) {
      for (const reading of acknowledged) assert(await store.get(`readings/${reading}`), `${reading} is lost`);
    },
  };
}

export default meters(true);

export const faults = { steps: [{ at: '1s', kill: 'actor meter', for: '300ms' }] };
export const symptom = /is lost/;
export const cause = [/(reading-\d+) is lost[^]*@report[^]*meter +(killed|crashed|restarted)[^]*\1\b.*@report/];
