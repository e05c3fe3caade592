// Uses each published client once, in a pod or in the test itself. Resolves with a line for each.
import { Queue, QueueEvents, Worker } from 'bullmq';
import Redis from 'ioredis';
import { createClient } from 'redis';

export async function useClients(host, prefix) {
  const ioredis = new Redis({ host, maxRetriesPerRequest: null });
  const [[, counted]] = await ioredis.multi().incr(`${prefix}:count`).exec();

  const client = await createClient({ url: `redis://${host}` }).connect();
  const popped = client.blPop(`${prefix}:list`, 10);
  await ioredis.rpush(`${prefix}:list`, 'pushed');
  const { element } = await popped;

  const options = { connection: ioredis };
  const [queue, events] = [new Queue(prefix, options), new QueueEvents(prefix, options)];
  const worker = new Worker(prefix, async ({ data }) => data.number * 2, options);
  await events.waitUntilReady();
  const job = await queue.add('double', { number: 21 }, { delay: 200 });
  const doubled = await job.waitUntilFinished(events);

  await Promise.all([worker.close(), events.close(), queue.close(), client.close()]);
  ioredis.disconnect();
  return `ioredis ${counted}\nredis ${element}\nbullmq ${doubled}\n`;
}

export default async function main({ stdout }) {
  stdout.write(await useClients('redis', 'pod'));
}
