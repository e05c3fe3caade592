/** The measurements. They use only what a client without retries can see. */
import { catchError, defaultIfEmpty, lastValueFrom, of, reduce, takeUntil } from 'rxjs';
import { quantile } from '../../../../src/lab/reports/core/statistics.ts';
import { noAnswer, type Tree } from '../request.ts';
import { type Answer, type Call, type Client, until } from './control-plane.ts';

/** What one round has shown, by the name of the row: a figure, or the kinds of responses. */
export type Findings = Readonly<Record<string, number | readonly string[]>>;

export interface Timed extends Answer {
  readonly sentMs: number;
  readonly tookMs: number;
}

export const configMaps = '/api/v1/namespaces/default/configmaps';
export const write: Call = { method: 'POST', target: configMaps, body: { metadata: { generateName: 'probe-' } } };
export const podSpec = { containers: [{ name: 'web', image: 'web' }] };

/** The code of a request that the client has given up. */
const silence = -1;

export async function send(client: Client, master: string, call: Call, limitMs?: number): Promise<Timed> {
  const sentMs = client.nowMs();
  const whole$ = client.open$(master, call).pipe(
    reduce((before, { code, text }) => ({ code, text: before.text + text })),
    catchError(() => of({ code: noAnswer, text: '' })),
    takeUntil(limitMs === undefined ? [] : client.sleep(limitMs)),
    defaultIfEmpty({ code: silence, text: '' }),
  );
  return { ...(await lastValueFrom(whole$)), sentMs, tookMs: client.nowMs() - sentMs };
}

export function isSuccess({ code }: Answer): boolean {
  return code >= 200 && code < 300;
}

/**
 * Returns the code, with the reason of a Status or else its message. Left out are etcd's guess at the cause, and the
 * code of gRPC, which depends on its version.
 */
export function kindOf({ code, text }: Answer): string {
  if (code === noAnswer) return 'no connection';
  if (code === silence) return 'no response';
  if (code < 400 || !text.startsWith('{')) return String(code);
  const { reason, message } = JSON.parse(text);
  return `${code} ${reason ?? message.replace(/^rpc error: .* desc = |, possibly .*/g, '')}`;
}

/** Creates ten objects a second, without waiting for responses. Resolves when all are answered. */
export function writes(client: Client, master: string, forMs: number): Promise<readonly Timed[]> {
  return writesTo(client, (elapsedMs) => (elapsedMs < forMs ? master : undefined));
}

/** Does the same as `writes`, with the master that `choose` returns for each write, until it returns none. */
export async function writesTo(
  client: Client,
  choose: (elapsedMs: number) => string | undefined,
): Promise<readonly Timed[]> {
  const sent: Promise<Timed>[] = [];
  const startMs = client.nowMs();
  for (let master = choose(0); master !== undefined; master = choose(sent.length * 100)) {
    sent.push(send(client, master, write));
    await client.sleep(Math.max(0, startMs + sent.length * 100 - client.nowMs()));
  }
  return Promise.all(sent);
}

export function medianMs(responses: readonly Timed[]): number {
  const times = responses.map(({ tookMs }) => tookMs);
  return quantile(times, 0.5);
}

export function errorsOf(responses: readonly Timed[]): readonly string[] {
  return [...new Set(responses.filter((response) => !isSuccess(response)).map(kindOf))];
}

/** Describes what a fault did to `writes`. */
export function outageOf(responses: readonly Timed[]): Findings {
  const failed = responses.filter((response) => !isSuccess(response));
  const successes = responses.filter(isSuccess).map(({ sentMs, tookMs }) => sentMs + tookMs);
  const times = [responses[0]?.sentMs ?? 0, ...successes, responses.at(-1)?.sentMs ?? 0].sort((a, b) => a - b);
  return {
    'gap in writes, ms': Math.max(...times.map((time, index) => time - (times[index - 1] ?? time))),
    'failed writes': failed.length,
    errors: errorsOf(responses),
    ...(failed.length === 0 ? {} : { 'time of a failed write, ms': medianMs(failed) }),
  };
}

/** Sends one request, and describes its response. */
export async function answerTo(client: Client, master: string, row: string, call: Call): Promise<Findings> {
  const response = await send(client, master, call);
  return { [row]: [kindOf(response)], [`${row}, s`]: Math.round(response.tookMs / 1_000) };
}

/** Opens a watch of new changes. The returned function closes it, and tells what became of it. */
export async function openWatch(client: Client, master: string): Promise<() => Findings> {
  const listed = await send(client, master, { method: 'GET', target: `${configMaps}?limit=1` });
  const target = `${configMaps}?watch=true&resourceVersion=${JSON.parse(listed.text).metadata.resourceVersion}`;
  let startMs = client.nowMs();
  let code: number | undefined;
  let events = '';
  let found: Findings = { 'an open watch': ['stays open'] };
  const subscription = client.open$(master, { method: 'GET', target }).subscribe({
    next(piece) {
      code = piece.code;
      events += piece.text;
    },
    error() {
      found = { 'an open watch': ['breaks'] };
    },
    complete() {
      const end = events.includes('"type":"ERROR"') ? 'ends with an error' : 'ends';
      found = { 'an open watch': [end], 'end of the watch, ms': client.nowMs() - startMs };
    },
  });
  if ((await until(client, 'a watch', async () => code)) !== 200) throw new Error(`the watch was refused: ${events}`);
  startMs = client.nowMs();
  return () => {
    subscription.unsubscribe();
    return found;
  };
}

/** Resolves with the time until the controllers have seen a new Deployment. */
export async function controllersAct(client: Client, master: string): Promise<Findings> {
  const labels = { app: 'web' };
  const spec = { replicas: 0, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podSpec } };
  const target = '/apis/apps/v1/namespaces/default/deployments';
  return { 'until the controllers act, ms': await untilConditions(client, master, target, spec) };
}

/** Resolves with the time until the scheduler has decided on a new pod. */
export async function schedulerActs(client: Client, master: string): Promise<Findings> {
  const target = '/api/v1/namespaces/default/pods';
  return { 'until the scheduler acts, ms': await untilConditions(client, master, target, podSpec) };
}

async function untilConditions(client: Client, master: string, target: string, spec: Tree): Promise<number> {
  const body = { metadata: { generateName: 'probe-' }, spec };
  const created = await send(client, master, { method: 'POST', target, body });
  if (!isSuccess(created)) throw new Error(`POST ${target}: ${created.text}`);
  const object = `${target}/${JSON.parse(created.text).metadata.name}`;
  await until(client, `a status of ${object}`, async () => {
    const read = await send(client, master, { method: 'GET', target: object });
    return JSON.parse(read.text).status?.conditions;
  });
  const tookMs = client.nowMs() - created.sentMs;
  await send(client, master, { method: 'DELETE', target: object });
  return tookMs;
}
