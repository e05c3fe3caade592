/** The dashboard of a cluster on threads, with a correct client and with faulty ones. */
import { createHash } from 'node:crypto';
import { request } from 'node:https';
import { expect, test } from 'vitest';
import type {
  BoardChange,
  MasterView,
  TimelineRow,
  WhyView,
} from '../../../src/additions/pages/dashboard/core/messages.ts';
import { Cluster } from '../../../src/index.ts';
import type { Recording } from '../../../src/lab/reports/core/picture/recording.ts';

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
}

type Headers = Readonly<Record<string, string>>;

/** Reads until the text satisfies `isEnough`, or the response ends. */
function ask(
  url: string,
  authority: string,
  {
    headers = {},
    body,
    isEnough = () => false,
  }: { headers?: Headers; body?: object; isEnough?: (text: string) => boolean } = {},
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const method = body === undefined ? 'GET' : 'POST';
    const sent = request(url, { ca: authority, servername: 'localhost', method, headers, agent: false }, (response) => {
      let text = '';
      const done = (): void => {
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text });
        response.destroy();
      };
      response.setEncoding('utf8').on('data', (part: string) => {
        text += part;
        if (isEnough(text)) done();
      });
      response.on('end', done);
    });
    sent.on('error', reject);
    sent.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

/** Returns what a stream has said of one kind of event. */
function eventsOf<T>(text: string, name: string): readonly T[] {
  const whole = text.slice(0, text.lastIndexOf('\n\n'));
  const found = whole.split('\n\n').filter((event) => event.startsWith(`event: ${name}\n`));
  return found.map((event) => JSON.parse(event.slice(event.indexOf('data: ') + 6)) as T);
}

test('a page with the cookie follows the death of a leader; nobody else is told anything', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 1 });
  const { authority } = cluster.access;
  const dashboard = await cluster.dashboard();
  expect(await cluster.dashboard()).toBe(dashboard);
  const page = `https://127.0.0.1:${dashboard.port}`;
  const entered = await ask(dashboard.url, authority);
  expect(entered).toMatchObject({ status: 303, headers: { location: '/' } });
  const [cookie = ''] = String(entered.headers['set-cookie']).split(';');

  expect((await ask(`${page}/events`, authority)).status).toBe(401);
  expect((await ask(`${page}/events`, authority, { headers: { cookie, origin: 'https://evil.example' } })).status).toBe(
    403,
  );
  expect((await ask(`${page}/events`, authority, { headers: { cookie, host: 'evil.example' } })).status).toBe(421);
  const html = await ask(page, authority, { headers: { cookie } });
  expect(html.headers['content-security-policy']).toContain("default-src 'none'");
  const [, script = ''] = /<script>(.*)<\/script>/s.exec(html.text) ?? [];
  const hash = createHash('sha256').update(script).digest('base64');
  expect(html.headers['content-security-policy']).toContain(`script-src 'sha256-${hash}';`);
  expect(html.headers['content-security-policy']).toContain("frame-ancestors 'none'");
  expect((await ask(`${page}/actors`, authority)).status).toBe(401);

  const node = `${page}/why?resource=nodes.v1.&name=node-0`;
  const why = JSON.parse((await ask(node, authority, { headers: { cookie } })).text) as WhyView;
  expect(why.headline).toBe('node/node-0 is Ready.');
  expect(why.steps[0]).toMatchObject({ after: '0.000 s', who: 'kubelet node-0', what: 'created node/node-0' });

  const leader = (await cluster.leader()).name;
  const leads = (text: string): string | undefined =>
    eventsOf<BoardChange>(text, 'board')
      .flatMap(({ set }) => Object.values(set) as readonly MasterView[])
      .findLast((view) => view.leads?.includes('store'))?.name;
  let isKilled = false;
  const watched = ask(`${page}/events`, authority, {
    headers: { cookie },
    isEnough: (text) => {
      if (!isKilled && leads(text) === leader) {
        isKilled = true;
        const headers = { cookie, origin: page, 'content-type': 'application/json' };
        void ask(`${page}/control`, authority, { headers, body: { type: 'kill', member: leader } });
      }
      return isKilled && ![leader, undefined].includes(leads(text));
    },
  });
  const happenings = eventsOf<readonly TimelineRow[]>((await watched).text, 'happenings').flat();
  expect(happenings).toContainEqual(expect.objectContaining({ type: 'event', about: leader, text: 'killed' }));
  const recording = JSON.parse((await ask(`${page}/recording`, authority, { headers: { cookie } })).text) as Recording;
  const { states = [] } = recording.masters.find(({ name }) => name === leader) ?? {};
  expect(states).toContainEqual(expect.objectContaining({ role: 'leader', commit: expect.any(Number) }));
  expect([states.at(-1)?.role, recording.clients]).toEqual(['down', []]);
  const rates = await ask(`${page}/rates`, authority, {
    headers: { cookie },
    isEnough: (text) => text.includes('data'),
  });
  expect(rates.text).toContain('messagesPerSecond');
  const refused = { cookie, origin: page };
  expect(await ask(`${page}/control`, authority, { headers: refused, body: { type: 'stop' } })).toMatchObject({
    status: 400,
  });

  await dashboard.close();
  await expect(ask(page, authority, { headers: { cookie } })).rejects.toThrow('ECONNREFUSED');
  const second = await cluster.dashboard();
  await cluster.stop();
  await expect(ask(second.url, authority)).rejects.toThrow('ECONNREFUSED');
});

test('a simulated cluster says why it has none', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 } });
  await expect(cluster.dashboard()).rejects.toThrow('a simulated cluster has no dashboard');
});
