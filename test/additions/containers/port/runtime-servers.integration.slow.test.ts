/**
 * Goal: the images that users most often put behind a Service (nginx, httpd and redis) support the most frequent uses.
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { utf8 } from '../../../../src/base/bytes.ts';
import { containerConfig, RuntimeHarness } from './runtime-harness.ts';

const patience = { timeout: 20_000 };

let node: RuntimeHarness;
let client: string;

beforeAll(async () => {
  node = await new RuntimeHarness('worker').start();
  client = (await node.run({ command: ['sleep', '1000'] })).containerId;
});
afterAll(() => node[Symbol.asyncDispose]());

const sh = (script: string, containerId = client) => node.sh(containerId, script);

/** Starts an image with files at some place; resolves once `sign` is in its log. */
async function serve(
  config: Parameters<typeof containerConfig>[0],
  sign: string,
  files: Readonly<Record<string, string>> = {},
) {
  const sandbox = node.sandboxConfig();
  const mounts = [];
  for (const [path, text] of Object.entries(files)) {
    const [, containerPath = '', name = ''] = /^(.*)\/([^/]+)$/.exec(path) ?? [];
    const volume = containerPath.replaceAll(/\W/g, '-');
    const content = { type: 'files', files: [{ path: name, bytes: utf8(text), mode: 0o644 }] } as const;
    await node.ask('setVolume', { podUid: sandbox.uid, name: volume, content });
    mounts.push({ volume, containerPath, subPath: '', isReadOnly: false });
  }
  const started = await node.ask('runPodSandbox', { config: sandbox });
  if (started.type === 'failed') throw new Error(started.message);
  const containerId = await node.create(started.sandboxId, containerConfig({ mounts, ...config }));
  await node.ask('startContainer', { containerId });
  await expect.poll(() => node.logs(containerId), patience).toContain(sign);
  return { containerId, address: sandbox.podIp ?? '' };
}

test('nginx serves a default page that the container can change, and reports missing files', async () => {
  const script = 'sed -i s/80/8080/ /etc/nginx/conf.d/default.conf && exec nginx -g "daemon off;"';
  const { containerId, address } = await serve({ image: 'nginx:1.29', command: ['sh', '-c', script] }, 'start worker');
  const url = `http://${address}:8080`;
  expect(await sh(`curl -si ${url}/`)).toMatch(
    /^HTTP\/1.1 200 OK\r\n[^]*Server: nginx\r\n[^]*<title>Welcome to nginx!<\/title>/,
  );
  await sh('echo changed > /usr/share/nginx/html/index.html; mkdir /usr/share/nginx/html/d', containerId);
  const asked = `curl -s ${url}/; curl -sI ${url}/ | grep -i length; curl -s -H 'Range: bytes=2-4' ${url}/; echo
    curl -s ${url}/none | grep title; curl -s -w ' %{http_code}' -o /dev/null ${url}/d; curl -sL -w ' %{http_code}' -o /dev/null ${url}/d`;
  expect(await sh(asked)).toBe(
    'changed\nContent-Length: 8\r\nang\n<head><title>404 Not Found</title></head>\r\n 301 403',
  );
  const log = await node.logs(containerId);
  expect(log).toMatch(/^(127|10)\.\S+ - - \[.*\] "GET \/ HTTP\/1.1" 200 \d+ "-" "curl\/8" "-"$/m);
  expect(log).toMatch(/\[error\] .*open\(\) "\/usr\/share\/nginx\/html\/none" failed \(2: No such file or directory\)/);
  await node.ask('stopContainer', { containerId, graceMs: 10_000 });
  expect(await node.container(containerId)).toMatchObject({ exitCode: 0 });
});

test('nginx accepts the port and folder settings of threemaster/web for compatibility', async () => {
  const files = { '/site/index.html': 'home\n' };
  const options = { image: 'nginx', args: ['--port=8080', '--root=/site'] };
  const { address } = await serve(options, 'listening on', files);
  expect(await (await fetch(`http://${address}:8080/`)).text()).toBe('home\n');
  const byVariable = await serve({ image: 'nginx', env: [{ name: 'PORT', value: '8081' }] }, 'listening on');
  expect((await fetch(`http://${byVariable.address}:8081/`)).status).toBe(200);
});

test('nginx reads common configuration and reports unsupported directives', async () => {
  const conf = `
    upstream pages { server 127.0.0.1:8081; }
    server {
      listen 8080 default_server;
      location / { return 200 "you are $remote_addr at $host$request_uri\\n"; }
      location = /health { access_log off; add_header X-App yes; default_type application/json; return 200 '{"ok":true}'; }
      location /old/ { rewrite ^/old/(.*)$ /new/$1 permanent; }
      location /api/ { proxy_pass http://pages/; proxy_set_header X-Own "$http_host"; }
      location ~* \\.php$ { add_header X-App no; add_header X-Always yes always; return 403; }
      location /dead/ { proxy_pass http://127.0.0.1:9/; }
      brotli on;
    }
    server { listen 8080; server_name other.example; return 301 https://elsewhere.example$request_uri; }
    server {
      listen 8081; root /site; error_page 404 /index.html;
      location /app { try_files $uri $uri/ /index.html; }
    }`;
  const files = { '/etc/nginx/conf.d/default.conf': conf, '/site/index.html': 'home\n' };
  const { containerId, address } = await serve({ image: 'nginx' }, 'start worker', files);
  const url = `http://${address}:8080`;
  const asked = `curl -s ${url}/a?b=c; curl -s -w ' %{http_code}\\n' ${url}/health; curl -si ${url}/old/x | grep -i ^location
    curl -s ${url}/api/; curl -s ${url}/api/none; curl -s -o /dev/null -w '%{http_code}\\n' ${url}/x.PHP
    curl -s -o /dev/null -w '%{http_code}\\n' ${url}/dead/; curl -si -H 'Host: other.example' ${url}/y | grep -i ^location
    curl -s http://${address}:8081/app/deep; curl -sI ${url}/health | grep -i x-app; curl -sI ${url}/x.php | grep -i ^x-`;
  expect(await sh(asked)).toMatch(
    new RegExp(
      `^you are (127|10)\\.\\S+ at ${address}/a\\?b=c\\n\\{"ok":true\\} 200\\nLocation: /new/x\\r\\nhome\\nhome\\n403\\n502\\nLocation: https://elsewhere.example/y\\r\\nhome\\nX-App: yes\\r\\nX-Always: yes\\r\\n$`,
    ),
  );
  const log = await node.logs(containerId);
  expect(log).toContain('[warn] 1#1: this nginx does not know "brotli" in /etc/nginx/conf.d/default.conf:11');
  expect(log).not.toContain('/health');
  expect(await sh('printf "server {\\n listen 80\\n}" > /tmp/c; nginx -t -c /tmp/c 2>&1; echo $?')).toMatch(
    /\[emerg\] 1#1: directive "listen" is not terminated by ";" in \/tmp\/c:2\n1\n$/,
  );
});

test('httpd serves its default page and directory listings', async () => {
  const files = { '/usr/local/apache2/htdocs/sub/a.txt': 'a' };
  const command = [
    'sh',
    '-c',
    'sed -i "s/Listen 80/Listen 8080/" /usr/local/apache2/conf/httpd.conf; httpd-foreground',
  ];
  const { address } = await serve({ image: 'httpd:2.4-alpine', command }, 'resuming normal operations', files);
  const url = `http://${address}:8080`;
  const asked = `curl -s ${url}/; curl -s ${url}/sub/ | grep -c a.txt; curl -s ${url}/none | grep h1; curl -si ${url}/sub/a.txt | grep -i server`;
  expect(await sh(asked)).toBe(
    '<html><body><h1>It works!</h1></body></html>\n1\n<h1>Not Found</h1>\nServer: Apache\r\n',
  );
});

test('redis stores values, publishes messages and requires its password', async () => {
  const { address, containerId } = await serve(
    { image: 'threemaster/redis', args: ['--requirepass', 'secret'] },
    'Ready to accept',
  );
  const script = `r() { redis-cli -h ${address} -a secret "$@"; }
    redis-cli -h ${address} GET a; r PING; r SET a 1 EX 100; r INCR a; r TTL a; r EXPIRE none 1; r GET none; r SET a 2 NX
    r HSET h f 1 g 2; r HGETALL h; r RPUSH l a b c; r LPUSH l z; r LRANGE l 0 -1; r LPOP l; r RPOP l 2; r LLEN l
    r SADD s x y x; r SISMEMBER s x; r KEYS '?'; r GET l; r NOSUCH a b; r GET
    printf 'MULTI\\nSET t 1\\nINCR t\\nEXEC\\nSELECT 1\\nDBSIZE\\nFLUSHALL\\nEXISTS a t\\n' | r
    r SUBSCRIBE news > heard & until [ "$(r PUBLISH news hello)" = 1 ]; do :; done; until grep -q hello heard; do :; done; cat heard`;
  expect((await sh(script)).split('\n')).toEqual(
    [
      ['NOAUTH Authentication required.', '', 'PONG', 'OK', '2', '100', '0', '', ''],
      ['2', 'f', '1', 'g', '2', '3', '4', 'z', 'a', 'b', 'c', 'z', 'c', 'b', '1'],
      ['2', '1', 'a', 'h', 'l', 's', 'WRONGTYPE Operation against a key holding the wrong kind of value', ''],
      [
        "ERR unknown command 'nosuch', with args beginning with: 'a' 'b' ",
        '',
        "ERR wrong number of arguments for 'get' command",
        '',
      ],
      ['OK', 'QUEUED', 'QUEUED', 'OK', '2', 'OK', '0', 'OK', '0'],
      ['subscribe', 'news', '1', 'message', 'news', 'hello', ''],
    ].flat(),
  );
  expect(
    await sh(
      `printf 'HELLO 3 AUTH default secret\\r\\nHSET h a 1\\r\\nHGETALL h\\r\\nQUIT\\r\\n' | nc ${address} 6379 | tail -n 7`,
    ),
  ).toBe(':1\r\n%1\r\n$1\r\na\r\n$1\r\n1\r\n+OK\r\n');
  await sh('redis-cli -a secret SHUTDOWN', containerId);
  expect(await node.exited(containerId)).toMatchObject({ exitCode: 0 });
});

test('redis with an append-only file has its data again after a restart', async () => {
  const command = ['sh', '-c', 'while redis-server --appendonly yes --requirepass p; do echo again; done'];
  const { address, containerId } = await serve({ image: 'threemaster/redis', command }, 'Ready to accept');
  const script = `r() { redis-cli -h ${address} -a p "$@"; }
    printf 'SET a 1 EX 1000\\nINCR a\\nSET b 1 PX 1\\nRPUSH l x y\\nSET c 1\\nDEL c\\nSELECT 3\\nHSET h f 1\\n' | r > /dev/null; r SHUTDOWN`;
  await sh(script);
  await expect.poll(() => node.logs(containerId), patience).toMatch(/again[^]*Ready to accept/);
  const found = await sh(`printf 'GET a\\nTTL a\\nKEYS *\\nSELECT 3\\nHGET h f\\n' | redis-cli -h ${address} -a p`);
  expect(found).toMatch(/^2\n(9\d\d|1000)\na\nl\nOK\n1\n$/);
});

test('redis reports settings from its file, its arguments and runtime changes', async () => {
  const conf = 'maxmemory 3mb\n# a remark\nmaxmemory-policy volatile-ttl\nsave 60 1\nunknown-setting 5\n';
  const command = ['redis-server', '/conf/redis.conf', '--timeout', '7', '--save', '60', '2'];
  const { address } = await serve({ image: 'threemaster/redis', command }, 'Ready to accept', {
    '/conf/redis.conf': conf,
  });
  const script = `c() { redis-cli -h ${address} CONFIG "$@"; }
    c GET 'maxmemory*'; c GET timeout save; c SET maxmemory 1gb maxmemory-policy allkeys-lru; c GET maxmemory maxmemory-policy
    c SET maxmemory many; c SET none 1; c SET port 1; c GET none; c SET requirepass secret; c GET port; redis-cli -h ${address} -a secret CONFIG GET port`;
  expect((await sh(script)).split('\n').filter((line) => line !== '')).toEqual(
    [
      ['maxmemory', '3145728', 'maxmemory-policy', 'volatile-ttl', 'maxmemory-samples', '5'],
      ['save', '60 2', 'timeout', '7', 'OK', 'maxmemory', '1073741824', 'maxmemory-policy', 'allkeys-lru'],
      "ERR CONFIG SET failed (possibly related to argument 'maxmemory') - argument must be a memory value",
      "ERR Unknown option or number of arguments for CONFIG SET - 'none'",
      "ERR CONFIG SET failed (possibly related to argument 'port') - can't set immutable config",
      ['OK', 'NOAUTH Authentication required.', 'port', '6379'],
    ].flat(),
  );
});

test('the servers of tutorials answer as those pages show', async () => {
  const asked = async (image: string, port: number, path = '') => {
    const { address } = await serve({ image, command: [] }, 'listening');
    return await sh(`curl -s -d body http://${address}:${port}/${path}`);
  };
  expect(await asked('gcr.io/google-samples/hello-app:2.0', 8_080)).toMatch(
    /^Hello, world!\nVersion: 2.0.0\nHostname: /,
  );
  expect(await asked('gcr.io/google-samples/node-hello:1.0', 8_080)).toBe('Hello Kubernetes!');
  expect(await asked('registry.k8s.io/echoserver:1.10', 8_080, 'a?b=c')).toMatch(
    /method=POST\n\treal path=\/a\?b=c\n[^]*Request Body:\nbody\n/,
  );
  expect(await asked('registry.k8s.io/hpa-example', 80)).toBe('OK!');
});

test('nginx keeps serving after a request with a malformed URL', async () => {
  const { containerId, address } = await serve(
    {
      image: 'nginx',
      command: ['sh', '-c', 'sed -i s/80/8080/ /etc/nginx/conf.d/default.conf && exec nginx -g "daemon off;"'],
    },
    'start worker',
  );
  const asked = `printf 'GET http://[x/ HTTP/1.1\\r\\nHost: pod\\r\\nConnection: close\\r\\n\\r\\n' | nc ${address} 8080 | head -1`;
  expect(await sh(asked)).toMatch(/^HTTP\/1.1 (400|500) /);
  expect(await sh(`curl -s -o /dev/null -w '%{http_code}' http://${address}:8080/`)).toBe('200');
  expect(await node.container(containerId)).toMatchObject({ state: 'running' });
});

test("threemaster/web declares UTF-8 and serves a folder's index page", async () => {
  const files = { '/site/index.html': 'Grüße\n', '/site/docs/index.html': 'docs\n', '/site/data/a.json': '{}\n' };
  const options = { image: 'threemaster/web', args: ['--port=8080', '--root=/site'] };
  const { address } = await serve(options, 'listening on', files);
  const ask = async (path: string) => {
    const response = await fetch(`http://${address}:8080${path}`, { redirect: 'manual' });
    return [response.status, response.headers.get('content-type'), await response.text()];
  };
  expect(await ask('/')).toEqual([200, 'text/html; charset=utf-8', 'Grüße\n']);
  expect(await ask('/docs')).toEqual([200, 'text/html; charset=utf-8', 'docs\n']);
  expect(await ask('/data/a.json')).toEqual([200, 'application/json', '{}\n']);
});

test('threemaster/load counts responses, and fails for an error status or a refused connection', async () => {
  const script = 'sed -i s/80/8080/ /etc/nginx/conf.d/default.conf && exec nginx -g "daemon off;"';
  const { address } = await serve({ image: 'nginx:1.29', command: ['sh', '-c', script] }, 'start worker');
  const load = async (rest: string): Promise<string> => {
    const args = [`http://${address}:${rest}`, '--duration', '0.1', '--timeout', '15000'];
    const { containerId } = await node.run({ image: 'threemaster/load', command: [], args });
    const { exitCode } = await node.exited(containerId);
    return `${exitCode} ${await node.logs(containerId)}`;
  };
  expect(await load('8080/')).toMatch(/^0 ok=[1-9]\d* failed=0 /);
  expect(await load('8080/none')).toMatch(/^1 ok=0 failed=[1-9]/);
  expect(await load('8081/')).toMatch(/^1 ok=0 failed=[1-9]/);
});
