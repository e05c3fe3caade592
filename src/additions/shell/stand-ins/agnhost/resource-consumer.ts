/**
 * `resource-consumer`: uses a requested amount of CPU and memory. Models test/images/resource-consumer and its
 * controller.
 */
import type { IncomingMessage } from 'node:http';
import type { AsyncCall } from '../async-tool.ts';
import { delay } from '../delay.ts';
import { ask } from '../http-asking.ts';
import { bodyOf, type Handler, respond, serve, serveUntilEnd } from '../http-serving.ts';
import type { Log } from '../log.ts';
import { command, refuse } from './command.ts';
import { int, text } from './flags.ts';
import { parseInteger } from './go.ts';

const sliceMs = 100;
const megabyte = 1024 * 1024;

/** For each path, the parameters for the total amount and for the amount of a single request from the controller. */
const kinds: Readonly<Record<string, readonly [amount: string, size: string]>> = {
  '/ConsumeCPU': ['millicores', 'requestSizeMillicores'],
  '/ConsumeMem': ['megabytes', 'requestSizeMegabytes'],
  '/BumpMetric': ['delta', 'requestSizeMetrics'],
};

/** The current usage for all active requests. */
interface Use {
  millicores: number;
  isBusy: boolean;
  readonly metrics: Map<string, number>;
}

export const resourceConsumer = command({
  summary: 'Uses processor and memory as it is asked to',
  flags: { port: int(8_080, 'Port') },
  async run(call, { port }) {
    const use: Use = { millicores: 0, isBusy: false, metrics: new Map() };
    const server = await serve(call.container, port, handlerOf(call, use));
    return serveUntilEnd(call, [server]);
  },
});

/** Adds parameters from a form in the body. */
async function addForm(parameters: URLSearchParams, request: IncomingMessage): Promise<void> {
  const form = new URLSearchParams((await bodyOf(request)).toString('utf8'));
  for (const [name, value] of form) parameters.set(name, value);
}

function handlerOf(call: AsyncCall, use: Use): Handler {
  return async (request, url, response) => {
    const { pathname, searchParams } = url;
    if (pathname === '/metrics') return respond(response, 200, metricsOf(use));
    if (request.method !== 'POST') return refuse(response, 400, 'Bad request. Not a POST request');
    await addForm(searchParams, request);
    const kind = Object.hasOwn(kinds, pathname) ? kinds[pathname] : undefined;
    if (kind === undefined) return refuse(response, 404, 'unknown function');
    const [name] = kind;
    const amountText = searchParams.get(name) ?? '';
    const secondsText = searchParams.get('durationSec') ?? '';
    if (amountText === '' || secondsText === '') return refuse(response, 400, 'not given function argument');
    const amount = parseInteger(amountText);
    const seconds = parseInteger(secondsText);
    if (amount === null || seconds === null) return refuse(response, 400, 'incorrect function argument');
    const metric = searchParams.get('metric') ?? '';
    void consume(call, use, { pathname, amount, seconds, metric });
    const first = pathname === '/BumpMetric' ? `${metric}\n` : '';
    return respond(response, 200, `${pathname.slice(1)}\n${first}${amount} ${name}\n${seconds} durationSec\n`);
  };
}

interface Wish {
  readonly pathname: string;
  readonly amount: number;
  readonly seconds: number;
  readonly metric: string;
}

async function consume({ over }: AsyncCall, use: Use, { pathname, amount, seconds, metric }: Wish): Promise<void> {
  const wait = (): Promise<void> => delay(seconds * 1_000, { signal: over }).catch(() => {});
  if (pathname === '/BumpMetric') {
    use.metrics.set(metric, (use.metrics.get(metric) ?? 0) + amount);
    await wait();
    use.metrics.set(metric, (use.metrics.get(metric) ?? 0) - amount);
  } else if (pathname === '/ConsumeMem') {
    // The buffer is filled, because untouched memory is not really allocated.
    const held = Buffer.alloc(amount * megabyte, 1);
    await wait();
    held.fill(0, 0, 1);
  } else {
    use.millicores += amount;
    void burn(use);
    await wait();
    use.millicores -= amount;
  }
}

/** Computes during a part of each time slice. A thread can use one core at most. */
async function burn(use: Use): Promise<void> {
  if (use.isBusy) return;
  use.isBusy = true;
  while (use.millicores > 0) {
    const busyMs = (Math.min(use.millicores, 950) / 1_000) * sliceMs;
    const endMs = performance.now() + busyMs;
    let root = 1;
    while (performance.now() < endMs) root = Math.sqrt(root + 1);
    await delay(sliceMs - busyMs);
  }
  use.isBusy = false;
}

function metricsOf({ metrics }: Use): string {
  return [...metrics].map(([name, value]) => `# TYPE ${name} gauge\n${name} ${value}\n`).join('');
}

export const resourceConsumerController = command({
  summary: 'Divides what is to be used among several resource consumers',
  flags: {
    port: int(8_080, 'Port'),
    'consumer-port': int(8_080, 'Port of the consumers'),
    'consumer-service-name': text('resource-consumer', 'Service of the consumers'),
    'consumer-service-namespace': text('default', 'Its namespace'),
  },
  async run(call, flags, log) {
    const host = `${flags['consumer-service-name']}.${flags['consumer-service-namespace']}.svc.cluster.local`;
    const target = `http://${host}:${flags['consumer-port']}`;
    const server = await serve(call.container, flags.port, dividing(call, target, log));
    return serveUntilEnd(call, [server]);
  },
});

/** Returns a handler that divides the total amount into several requests. */
function dividing(call: AsyncCall, target: string, log: Log): Handler {
  return async (request, { pathname, searchParams }, response) => {
    if (request.method !== 'POST') return refuse(response, 400, 'Bad request. Not a POST request');
    const kind = Object.hasOwn(kinds, pathname) ? kinds[pathname] : undefined;
    if (kind === undefined) return refuse(response, 404, 'unknown function');
    await addForm(searchParams, request);
    const [name, sizeName] = kind;
    const total = parseInteger(searchParams.get(name) ?? '');
    const size = parseInteger(searchParams.get(sizeName) ?? '');
    const seconds = searchParams.get('durationSec') ?? '';
    if (total === null || size === null || parseInteger(seconds) === null)
      return refuse(response, 400, 'not given function argument');
    const parts =
      size <= 0
        ? []
        : Array.from({ length: Math.ceil(total / size) }, (_none, at) => Math.min(size, total - at * size));
    for (const part of parts) {
      const body = new URLSearchParams({
        [name]: String(part),
        durationSec: seconds,
        metric: searchParams.get('metric') ?? '',
      }).toString();
      const headers = { 'Content-Type': 'application/x-www-form-urlencoded' };
      ask(call.container, new URL(pathname, target), { method: 'POST', headers, body }).catch((error: Error) =>
        log.print(error.message),
      );
    }
    const last = parts.at(-1) ?? 0;
    const whole = parts.filter((part) => part === size).length;
    const reported = last === size ? '' : `RC manager: sending 1 request to consume ${last} ${name}\n`;
    return respond(
      response,
      200,
      `RC manager: sending ${whole} requests to consume ${size} ${name} each and 1 request to consume 0\n${reported}`,
    );
  };
}
