/**
 * Goal: small servers that tests start in containers work: servers in one line of shell, and the tools that send
 * requests to them.
 */

import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePort } from '../../../support/free-port.ts';
import { has } from '../../../support/needs.ts';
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

/** Starts a script in a pod; returns its container and its address. */
async function start(script: string, config: Parameters<typeof containerConfig>[0] = {}) {
  const { sandboxId, config: sandbox } = await node.sandbox();
  const command = script === '' ? [] : ['sh', '-c', script];
  const containerId = await node.create(sandboxId, containerConfig({ command, ...config }));
  const started = await node.ask('startContainer', { containerId });
  if (started.type === 'failed') throw new Error(started.message);
  return { containerId, address: sandbox.podIp ?? '' };
}

test('a loop of echo and nc serves a page repeatedly', async () => {
  const { containerId, address } = await start(
    'while true; do echo -e "HTTP/1.1 200 OK\\n\\nhello" | nc -l -p 8080; done',
  );
  const ask = `wget -qO- http://${address}:8080`;
  await expect.poll(() => sh(ask), patience).toBe('hello\n');
  const many = `for i in 1 2 3; do until ${ask} 2>/dev/null; do :; done; done`;
  expect(await sh(many)).toBe('hello\nhello\nhello\n');
  expect(await node.logs(containerId)).toContain('GET / HTTP/1.1');
  const action = { type: 'http', host: '', port: 8_080, path: '/', isTls: false, headers: [] } as const;
  const probe = () => node.ask('probe', { containerId, action, timeoutMs: 10_000 });
  await expect.poll(probe, patience).toMatchObject({ isSuccessful: true });
  await node.ask('stopContainer', { containerId, graceMs: 10_000 });
  expect(await node.container(containerId)).toMatchObject({ exitCode: 143 });
});

test('nc runs a command per connection, receives data and scans ports', async () => {
  const script = `nc -lk -p 8080 -e sh -c 'read line; echo "got $line"' &
    nc -lup 8081 > datagrams &
    timeout 1000 nc -l 8082 > file; cat file; nc -l 8083; echo over`;
  const { containerId, address } = await start(script);
  const asked = `until nc -z ${address} 8080; do :; done
    echo one | nc ${address} 8080; echo two | nc -w 5 ${address} 8080
    echo datagram | nc -u -w 0.3 ${address} 8081
    echo stored | nc ${address} 8082; nc -z ${address} 9 2>/dev/null; echo $?; timeout 0.1 nc -l 8080; echo $?`;
  expect(await sh(asked)).toBe('got one\ngot two\n1\n124\n');
  await expect.poll(() => sh('cat datagrams', containerId)).toBe('datagram\n');
  expect(await node.logs(containerId)).toBe('stored\n');
});

test('busybox serves a folder, and its tools fetch, check and measure', async () => {
  const script = 'mkdir /www; echo page > /www/index.html; httpd -f -p 8080 -h /www';
  const { address } = await start(script);
  const asked = `until nc -z ${address} 8080 2>/dev/null; do :; done
    wget -q -T 5 -P /tmp http://${address}:8080/index.html; cat /tmp/index.html
    wget -qO- http://${address}:8080/none 2>&1; echo $?; wget -q --spider http://${address}:8080/ && echo there
    curl -s --retry 2 --retry-delay 0 --retry-connrefused -o /dev/null -w '%{http_code}\\n' ${address}:9; curl -sG --data-urlencode 'a=b c' -I ${address}:8080 | head -n 1
    sha256sum /tmp/index.html > sums; sha256sum -c sums; printf abc | md5sum; df -h / | wc -l; free -m | grep -c Mem; nproc
    pidof sleep; pgrep -f 'sleep 1000'`;
  expect(await sh(asked)).toBe(`page
wget: server returned error: HTTP/1.1 404 Not Found
1
there
000
HTTP/1.1 200 OK\r
/tmp/index.html: OK
900150983cd24fb0d6963f7d28e17f72  -
2
1
1
1
1
`);
});

test('curl takes the options that tests and tutorials give it', async () => {
  const { address } = await start('', { image: 'threemaster/echo', command: [] });
  const url = `http://${address}:8080`;
  const asked = `until nc -z ${address} 8080 2>/dev/null; do :; done
    field() { grep '"'$1'":' | head -n 1 | tr -d ' ,'; }
    curl -q -s -g --connect-timeout 2 ${url}/a | field path
    curl -s -X DELETE -d gone ${url} | field body; curl -s -T - ${url} < /etc/hostname | field method
    curl -s --json '{}' ${url} | field content-type; curl -s --oauth2-bearer t ${url} | field authorization
    curl -s --resolve shop.example:8080:${address} http://shop.example:8080/x | field host
    curl -s -o /dev/null -D - ${url} | head -n 1; curl -s ${url}/1 ${url}/2 | grep -c path`;
  expect(await sh(asked)).toBe(`"path":"/a"
"body":"gone"
"method":"PUT"
"content-type":"application/json"
"authorization":"Bearert"
"host":"shop.example:8080"
HTTP/1.1 200 OK\r
2
`);
});

test('a container sees its user and its interfaces, and a read-only root as such', async () => {
  const script = `id -u; ip addr show eth0 | grep -c "$ADDRESS/32"; ip link add dummy0 type dummy
    echo x > /file; echo x > /data/file && cat /data/file; echo over > /dev/termination-log`;
  const { sandboxId, config: sandbox } = await node.sandbox();
  const volume = { type: 'empty', isMemory: false, sizeLimitBytes: 0 } as const;
  await node.ask('setVolume', { podUid: sandbox.uid, name: 'data', content: volume });
  const containerId = await node.create(
    sandboxId,
    containerConfig({
      command: ['sh', '-c', script],
      env: [{ name: 'ADDRESS', value: sandbox.podIp ?? '' }],
      mounts: [{ volume: 'data', containerPath: '/data', subPath: '', isReadOnly: false }],
      privileges: { uid: 65_534, isRootReadOnly: true },
    }),
  );
  await node.ask('startContainer', { containerId });
  expect(await node.exited(containerId)).toMatchObject({ exitCode: 0, message: 'over\n' });
  expect(await node.logs(containerId)).toBe(
    `65534\n1\nip: RTNETLINK answers: Operation not permitted\nsh: can't create /file: Read-only file system\nx\n`,
  );
});

test.each(['kitten', 'nautilus'])('the image %s serves the file that names it', async (name) => {
  const { address } = await start('', { image: `registry.k8s.io/e2e-test-images/${name}:1.7` });
  await expect.poll(() => sh(`wget -qO- http://${address}/data.json`), patience).toBe(`{"image":"${name}.jpg"}\n`);
});

test('host ports forward to a pod until it ends, and a port in use does not block it', async () => {
  const [free, other] = [await freePort(), await freePort()];
  const taken = createServer().listen(other, '127.0.0.1');
  await once(taken, 'listening');
  const mapping = (hostPort: number) =>
    ({ protocol: 'tcp', hostIp: '127.0.0.1', hostPort, containerPort: 8_080 }) as const;
  const { sandboxId } = await node.sandbox({ portMappings: [mapping(free), mapping(other)] });
  const command = ['nc', '-lk', '-p', '8080', '-e', 'echo', 'hello'];
  const containerId = await node.create(sandboxId, containerConfig({ command }));
  await node.ask('startContainer', { containerId });
  const greeting = () => text(connect({ port: free, host: '127.0.0.1' })).catch(({ code }) => code);
  await expect.poll(greeting, patience).toBe('hello\n');
  await node.ask('stopPodSandbox', { sandboxId });
  expect(await greeting()).toBe('ECONNREFUSED');
  taken.close();
});

test.runIf(has('linux'))('netstat shows the servers and the connections of the pod alone', async () => {
  const { containerId, address } = await start('nc -lk -p 8080 -e sleep 1000');
  await expect
    .poll(() => sh('netstat -tln', containerId), patience)
    .toMatch(new RegExp(`${address}:8080 +0.0.0.0:\\* +LISTEN\n$`));
  const peer = connect({ port: 8_080, host: address });
  await expect
    .poll(() => sh('netstat', containerId), patience)
    .toMatch(new RegExp(`^tcp .* ${address}:8080 .* ESTABLISHED$`, 'm'));
  expect(
    (await sh('netstat -na', containerId))
      .split('\n')
      .slice(2)
      .filter((line) => !line.includes(address)),
  ).toEqual(['']);
  peer.destroy();
});

test.runIf(has('loopbackNetwork'))(
  'in the network of the host, 127.0.0.1 is the node, and not the machine',
  async () => {
    const hostAddress = `127.78.${process.pid % 256}.1`;
    await using host = await new RuntimeHarness('worker').start({}, hostAddress);
    const { sandboxId } = await host.sandbox({ podIp: null });
    const port = await freePort();
    const command = ['sh', '-c', `while true; do echo -e "HTTP/1.1 200 OK\\n\\nnode" | nc -l -p ${port}; done`];
    const containerId = await host.create(sandboxId, containerConfig({ command }));
    await host.ask('startContainer', { containerId });
    const ask = () => host.sh(containerId, `curl -s http://127.0.0.1:${port}`);
    await expect.poll(ask, patience).toBe('node\n');
    const machine = createHttpServer((_request, response) => response.end('machine')).listen(port, '127.0.0.1');
    await once(machine, 'listening');
    await expect.poll(ask, patience).toBe('node\n');
    machine.close();
  },
);
