/**
 * Goal: the programs for the tests of Kubernetes have the output that these tests compare. Method: one node with a few
 * pods. The commands run in them in the same way as with `kubectl exec`.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { selfSigned } from '../../../../src/additions/shell/stand-ins/self-signed.ts';
import { utf8 } from '../../../../src/base/bytes.ts';
import { containerConfig, RuntimeHarness } from './runtime-harness.ts';

const image = 'registry.k8s.io/e2e-test-images/agnhost:2.53';
const patience = { timeout: 20_000 };

let node: RuntimeHarness;
let client: string;
/** Its address. */
let own: string;

beforeAll(async () => {
  node = await new RuntimeHarness('worker').start();
  const { sandboxId, config } = await node.sandbox();
  own = config.podIp ?? '';
  client = await node.create(sandboxId, containerConfig({ image }));
  await node.ask('startContainer', { containerId: client });
});
afterAll(() => node[Symbol.asyncDispose]());

/** Runs a script beside the program of a container; returns what it wrote. */
const sh = (script: string, containerId = client) => node.sh(containerId, script);

/** Starts a server and resolves with its container and its address, once `sign` is in its log. */
async function serve(config: Parameters<typeof containerConfig>[0], sign: string) {
  const { sandboxId, config: sandbox } = await node.sandbox();
  const containerId = await node.create(sandboxId, containerConfig({ image, ...config }));
  await node.ask('startContainer', { containerId });
  await expect.poll(() => node.logs(containerId), patience).toContain(sign);
  return { containerId, address: sandbox.podIp ?? '', hostname: sandbox.hostname };
}

test('one-shot commands print their result and exit', async () => {
  await expect.poll(() => node.logs(client), patience).toBe('Paused\n');
  const script = `
    printf 'nameserver 10.96.0.10\\nsearch default.svc.cluster.local svc.cluster.local\\noptions ndots:5\\n' > /etc/resolv.conf
    printf '127.0.0.1\\tlocalhost\\n' > /etc/hosts
    /agnhost dns-suffix; /agnhost dns-server-list; agnhost etc-hosts
    /agnhost entrypoint-tester a 'b c'; /agnhost-2 entrypoint-tester
    /agnhost mounttest --new_file_0644=/tmp/f --file_mode=/tmp/f --file_perm /tmp/f --file-owner /tmp/f --file_mode=/tmp
    /agnhost mounttest --file_content=/none; echo $?`;
  expect(await sh(script)).toBe(`default.svc.cluster.local,svc.cluster.local
10.96.0.10
127.0.0.1	localhost

[/agnhost entrypoint-tester a b c]
[/agnhost-2 entrypoint-tester]
content of file "/tmp/f": mount-tester new file

mode of file "/tmp": drwxr-xr-x
perms of file "/tmp/f": -rw-r--r--
owner UID of "/tmp/f": 0
owner GID of "/tmp/f": 0
error reading file content for "/none": /none: No such file or directory
1
`);
  const lines = (await sh('/agnhost logs-generator -t 3 -d=30ms')).trimEnd().split('\n');
  expect(lines).toHaveLength(3);
  for (const [index, line] of lines.entries())
    expect(line).toMatch(new RegExp(`^I.* ${index} (GET|POST|PUT) /api/v1/namespaces/[\\w-]+/pods/\\w+ \\d{3}$`));
});

test('a command with wrong arguments prints an error and exits with 1', async () => {
  const calls = ['nosuch', 'netexec --http-port=x', 'netexec --sctp-port=1', 'stress', 'netexec --nosuch', 'help'];
  const said = (await sh(calls.map((each) => `agnhost ${each} 2>&1; echo "[$?]"`).join('\n'))).split(/(?<=\[\d\]\n)/);
  expect(said[0]).toBe('Error: unknown command "nosuch" for "app"\nRun \'app --help\' for usage.\n[1]\n');
  expect(said[1]).toMatch('invalid argument "x" for "--http-port" flag: strconv.ParseInt: parsing "x": invalid syntax');
  expect(said[2]).toBe('agnhost: there is no SCTP under the runtime "worker": leave out --sctp-port\n[1]\n');
  expect(said[3]).toBe('agnhost: use resource-consumer instead\n[1]\n');
  expect(said[4]).toMatch(
    /^Error: unknown flag: --nosuch\nUsage:\n {2}app netexec \[flags\]\n[^]*--udp-port int[^]*\[1\]\n$/,
  );
  expect(said[5]).toMatch(/Available Commands:\n[^]*\[0\]/);
});

test('test-webserver serves the certificate that probes request', async () => {
  const { sandboxId, config: sandbox } = await node.sandbox();
  const containerId = await node.create(sandboxId, containerConfig({ image, args: ['test-webserver'] }));
  await node.ask('startContainer', { containerId });
  const ask = () => sh(`curl -s http://${sandbox.podIp ?? ''}/localhost.crt`);
  await expect.poll(ask, patience).toMatch(/^-----BEGIN CERTIFICATE-----\n/);
});

describe('netexec', () => {
  test('serves HTTP and UDP, dials other servers, and exits on request', async () => {
    const env = [{ name: 'NAME', value: 'x' }];
    const { containerId, address, hostname } = await serve({ args: ['netexec'], env }, 'Started UDP server');
    const url = `http://${address}:8080`;
    const at = `/dial?host=${address}`;
    const replies: readonly (readonly [path: string, reply: string])[] = [
      ['/hostname', `${hostname} 200`],
      ['/serverport', '8080 200'],
      ['/healthz', ' 200'],
      ['/readyz', 'ok 200'],
      ['/echo?msg=a%20b&code=418', 'a b 418'],
      ['/redirect?location=x%26y&code=307', '<a href="/x&amp;y">Temporary Redirect</a>.\n\n 307'],
      ['/envvar?var=NAME', 'x 200'],
      ['/header?key=accept', '*/* 200'],
      ['/shell?cmd=echo%20hi;%20exit%203', '{"error":"exit status 3","output":"hi\\n"} 200'],
      [`${at}&port=8081&protocol=udp&tries=2&request=hostname`, `{"responses":["${hostname}","${hostname}"]} 200`],
      [`${at}&port=8081&protocol=udp&request=echo%20Hi`, '{"responses":["hi"]} 200'],
      [`${at}&port=8080&request=hostName`, `{"responses":["${hostname}"]} 200`],
      [
        `${at}&port=9&request=x`,
        `{"errors":["Get \\"http://${address}:9/x\\": dial tcp ${address}:9: connect: connection refused"]} 200`,
      ],
      [`${at}&port=9`, 'request parameter not specified. <nil>\n 400'],
    ];
    const asked = replies.map(([path]) => `curl -s -w ' %{http_code}' '${url}${path}'; echo '@'`).join('\n');
    expect((await sh(asked)).split('@\n')).toEqual([...replies.map(([, reply]) => reply), '']);
    const form =
      '--b\\r\\nContent-Disposition: form-data; name="file"; filename="f"\\r\\n\\r\\ncontent\\r\\n--b--\\r\\n';
    const more = `curl -s ${url}/; echo; curl -s ${url}/clientip; echo; curl -sL '${url}/redirect?location=/echo%3Fmsg=foobar'; echo
      printf '${form}' | curl -s -d @- -H 'Content-Type: multipart/form-data; boundary=b' ${url}/upload; echo
      curl -s '${url}/exit?code=7'`;
    const [now, from, redirected, uploaded = ''] = (await sh(more)).split('\n');
    expect(now).toMatch(/^NOW: \d{4}-\d\d-\d\d \d\d:\d\d:\d\d/);
    expect(from).toMatch(new RegExp(`^${own}:\\d+$`));
    expect(redirected).toBe('foobar');
    expect(JSON.parse(uploaded)).toEqual({ output: expect.stringMatching(/^\/uploads\/upload\d+$/) });
    expect(await node.exited(containerId)).toMatchObject({ exitCode: 7 });
  });

  test('keeps serving its --http-override response during the shutdown delay', async () => {
    const args = ['netexec', '--http-override=/echo?msg=same', '--delay-shutdown', '600'];
    const { containerId, address } = await serve({ args }, 'Started UDP server');
    const ended = node.ask('stopContainer', { containerId, graceMs: 600_000 });
    await expect.poll(() => node.logs(containerId), patience).toContain('Sleeping 600 seconds');
    expect(await sh(`curl -s http://${address}:8080/hostname`)).toBe('same');
    await Promise.all([ended, node.ask('stopContainer', { containerId, graceMs: 0 })]);
  });

  test('exits by itself after the shutdown delay', async () => {
    const { containerId } = await serve({ args: ['netexec', '--delay-shutdown', '1'] }, 'Started UDP server');
    await node.ask('stopContainer', { containerId, graceMs: 10_000 });
    expect(await node.logs(containerId)).toContain('Sleeping 1 seconds');
    expect(await node.container(containerId)).toMatchObject({ exitCode: 0 });
  });
});

test('connect prints the reason for a failed connection', async () => {
  const { address } = await serve(
    { args: ['serve-hostname', '--http=false', '--tcp', '--udp'] },
    'Serving on port 9376',
  );
  const udp = '--protocol=udp --timeout=5s';
  const targets = [
    `--timeout=5s ${address}:9376`,
    `${address}:9`,
    address,
    `${udp} ${address}:9376`,
    `${udp} ${address}:9`,
  ];
  const connect = targets.map((each) => `agnhost connect ${each} 2>&1; echo $?`);
  const said = await sh(`${connect.join('\n')}\nnc ${address} 9376 < /dev/null; echo | nc -u -w 0.3 ${address} 9376`);
  expect(said).toMatch(
    new RegExp(
      `^0\nREFUSED\n1\nUNKNOWN: address ${address}: missing port in address\n1\n0\nREFUSED\n1\n(pod-\\d+)\\1$`,
    ),
  );
});

test('porter serves variables, over TLS with a certificate of its own', async () => {
  const env = [
    { name: 'SERVE_PORT_8080', value: 'plain' },
    { name: 'SERVE_TLS_PORT_8443', value: 'secret' },
  ];
  const { address } = await serve({ args: ['porter'], env }, '');
  const asked = `until curl -sk https://${address}:8443/; do :; done; curl -s http://${address}:8080/any`;
  expect(await sh(asked)).toBe('secretplain');
  const { address: linked } = await serve(
    { args: ['porter'], env: [{ name: 'SERVE_PORT_80', value: '<a href="/x">x</a>' }] },
    '',
  );
  expect(await sh(`until curl -sI http://${linked}:80/; do :; done`)).toMatch(
    /content-type: text\/html; charset=utf-8/i,
  );
});

test('mounttest sees an empty volume that everyone can write, and the type of its medium', async () => {
  const { sandboxId, config: sandbox } = await node.sandbox();
  const mounts = [];
  for (const [volume, isMemory] of [
    ['memory', true],
    ['disk', false],
  ] as const) {
    const content = { type: 'empty', isMemory, sizeLimitBytes: 0 } as const;
    await node.ask('setVolume', { podUid: sandbox.uid, name: volume, content });
    mounts.push({ volume, containerPath: `/${volume}`, subPath: '', isReadOnly: false });
  }
  const containerId = await node.create(
    sandboxId,
    containerConfig({ image: 'threemaster/agnhost', args: ['pause'], mounts }),
  );
  await node.ask('startContainer', { containerId });
  const look = (path: string) => node.sh(containerId, `/agnhost mounttest --fs_type=${path} --file_perm=${path}`);
  expect(await look('/memory')).toBe('mount type of "/memory": tmpfs\nperms of file "/memory": -rwxrwxrwx\n');
  expect(await look('/disk')).toMatch(/^mount type of "\/disk": (\d+|tmpfs)\nperms of file "\/disk": -rwxrwxrwx\n$/);
});

test('a container reads the files of another image, and cannot change them', async () => {
  const { sandboxId } = await node.sandbox();
  const kitten = 'registry.k8s.io/e2e-test-images/kitten:1.8';
  const image = { name: kitten, id: `threemaster://${kitten}` };
  const mount = { volume: 'pet', subPath: '', isReadOnly: false, image };
  const mounts = [
    { ...mount, containerPath: '/pet' },
    { ...mount, containerPath: '/release', subPath: 'etc/os-release' },
  ];
  const containerId = await node.create(
    sandboxId,
    containerConfig({ image: 'threemaster/agnhost', args: ['pause'], mounts }),
  );
  await node.ask('startContainer', { containerId });
  expect(await node.sh(containerId, 'cat /pet/data.json; head -n 1 /release; echo x 2>&1 > /pet/new')).toMatch(
    /^\{"image":"kitten.jpg"\}\nNAME="Alpine Linux"\n.*Read-only file system/,
  );
  const absent = containerConfig({
    name: 'other',
    image: 'threemaster/agnhost',
    mounts: [{ ...mounts[0], subPath: 'x' }],
  });
  expect(await node.ask('createContainer', { sandboxId, config: absent })).toMatchObject({
    type: 'failed',
    message: `image "${kitten}" has no "x"`,
  });
});

test('legacy single-program images start their program under any registry name', async () => {
  const mounted = await node.run({
    image: 'gcr.io/kubernetes-e2e-test-images/mounttest-amd64:1.0',
    args: ['--fs_type=/tmp'],
  });
  expect(await node.exited(mounted.containerId)).toMatchObject({ exitCode: 0 });
  expect(await node.logs(mounted.containerId)).toMatch(/^mount type of "\/tmp": (\d+|tmpfs)\n$/);
  const privileges = await node.run({
    image: 'registry.k8s.io/e2e-test-images/nonewprivs:1.3',
    privileges: { uid: 1_000 },
  });
  await node.exited(privileges.containerId);
  expect(await node.logs(privileges.containerId)).toBe('Effective uid: 1000\n');
  const { containerId } = await node.run({ image: 'k8s.gcr.io/pause:3.9' });
  await node.ask('stopContainer', { containerId, graceMs: 10_000 });
  expect(await node.container(containerId)).toMatchObject({ exitCode: 0 });
});

test('serves webhooks over HTTPS, health checks over gRPC, and metrics', async () => {
  const config = node.sandboxConfig();
  const identity = selfSigned({ hostname: 'hook', address: config.podIp ?? '' });
  const files = Object.entries(identity).map(([path, text]) => ({ path, bytes: utf8(text), mode: 0o600 }));
  await node.ask('setVolume', { podUid: config.uid, name: 'tls', content: { type: 'files', files } });
  const { sandboxId } = (await node.ask('runPodSandbox', { config })) as { sandboxId: string };
  const mounts = [{ volume: 'tls', containerPath: '/tls', subPath: '', isReadOnly: true }];
  const tls = ['--tls-cert-file=/tls/cert', '--tls-private-key-file=/tls/key'];
  const commands = [
    ['webhook', '--port=8443', ...tls],
    ['crd-conversion-webhook', '--port=8444', ...tls],
    ['grpc-health-checking', '--service=own'],
    ['external-metrics', '--port=8445'],
    ['netexec', '--http-port=8446', ...tls],
  ];
  const ids = await Promise.all(
    commands.map((args) => node.create(sandboxId, containerConfig({ name: args[0] ?? '', image, args, mounts }))),
  );
  for (const containerId of ids) await node.ask('startContainer', { containerId });
  const pod = { group: '', version: 'v1', resource: 'pods' };
  const object = { metadata: { name: 'p', labels: { 'webhook-e2e-test': 'webhook-disallow' } } };
  const admission = {
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    request: { uid: 'u', operation: 'CREATE', resource: pod, object },
  };
  const objects = [{ apiVersion: 'stable.example.com/v1', hostPort: 'h:1' }];
  const conversion = {
    kind: 'ConversionReview',
    request: { uid: 'c', desiredAPIVersion: 'stable.example.com/v2', objects },
  };
  const at = `https://${config.podIp ?? ''}`;
  const script = `for port in 8443/readyz 8444/readyz 8445/readyz 8446/healthz; do until curl -sk ${at}:$port > /dev/null; do :; done; done
    curl -sk -d '${JSON.stringify(admission)}' ${at}:8443/pods; echo
    curl -sk -d '${JSON.stringify(admission)}' ${at}:8443/add-label; echo
    curl -sk -d '${JSON.stringify(conversion)}' ${at}:8444/crdconvert; echo
    curl -sk "${at}:8445/set/queue_messages_ready?value=7" > /dev/null
    curl -sk ${at}:8445/apis/external.metrics.k8s.io/v1beta1/namespaces/default/queue_messages_ready`;
  const [refused, changed, converted, metrics] = (await sh(script))
    .split('\n')
    .map((line) => JSON.parse(line) as object);
  expect(refused).toMatchObject({
    kind: 'AdmissionReview',
    response: { uid: 'u', allowed: false, status: { message: 'the pod contains unwanted label;' } },
  });
  const { patch } = (changed as { response: { patch: string } }).response;
  expect(JSON.parse(atob(patch))).toEqual([{ op: 'add', path: '/metadata/labels/added-label', value: 'yes' }]);
  expect(converted).toMatchObject({
    response: { uid: 'c', convertedObjects: [{ apiVersion: 'stable.example.com/v2', host: 'h', port: '1' }] },
  });
  expect(metrics).toMatchObject({ items: [{ metricName: 'queue_messages_ready', value: '7' }] });
  const probe = (service: string) =>
    node.ask('probe', { containerId: ids[2] ?? '', action: { type: 'grpc', port: 5_000, service }, timeoutMs: 10_000 });
  await expect.poll(() => probe('own'), patience).toMatchObject({ isSuccessful: true });
  expect(await probe('other')).toMatchObject({ isSuccessful: false });
  await sh(`curl -s http://${config.podIp ?? ''}:8080/make-not-serving`);
  expect(await probe('own')).toMatchObject({ isSuccessful: false });
  // What it takes for an API server is the netexec over HTTPS above.
  const account = '/var/run/secrets/kubernetes.io/serviceaccount';
  const asks = `mkdir -p ${account}; echo secret > ${account}/token; echo '${identity.cert}' > ${account}/ca.crt
    export KUBERNETES_SERVICE_HOST=${config.podIp ?? ''} KUBERNETES_SERVICE_PORT=8446; agnhost inclusterclient --poll-interval=0 > said 2>&1 &
    until [ "$(grep -c calling said)" -ge 2 ]; do sleep 0.1; done 2> /dev/null; kill $!; head -n 6 said`;
  const said = await sh(asks);
  expect(said).toMatch(/started\n.* calling \/healthz\n.* authz_header=[\w-]{43}\n.* calling \/healthz\n/);
  expect(said).not.toContain('status=failed');
});

test('client and server programs work together: a replicated guestbook, chunked data, half-closed connections', async () => {
  const { address: primary } = await serve({ args: ['guestbook', '--http-port=6379'] }, '');
  const { address: replica } = await serve(
    { args: ['guestbook', '--http-port=6379', '--replicaof', primary] },
    'Registered to node',
  );
  expect(
    await sh(`curl -s "http://${primary}:6379/set?key=a&value=b%20c"; curl -s "http://${replica}:6379/get?key=a"`),
  ).toBe('{"message":"Updated"}{"data":"b c"}');
  const values = { BIND_PORT: '8080', EXPECTED_CLIENT_DATA: 'abc', CHUNKS: '3', CHUNK_SIZE: '4', CHUNK_INTERVAL: '1' };
  const env = Object.entries(values).map(([name, value]) => ({ name, value }));
  const sender = await serve({ args: ['port-forward-tester'], env }, '');
  expect(await sh(`until printf abc | nc ${sender.address} 8080 2>/dev/null; do :; done`)).toBe('xxxxxxxxxxxx');
  expect(await node.exited(sender.containerId)).toMatchObject({ exitCode: 0 });
  expect(await node.logs(sender.containerId)).toBe(
    'Accepted client connection\nReceived expected client data\nShutting down connection\nDone\n',
  );
  const options = '{"LocalAddr":":9999","PostFinTimeoutSeconds":0}';
  const half = await serve({ args: ['net', '--runner', 'nat-closewait-server', '--options', options] }, '');
  const asked = `until agnhost net --runner nat-closewait-client --options '{"RemoteAddr":"${half.address}:9999"}' > out 2>/dev/null; do :; done; cat out`;
  expect(await sh(asked)).toBe(
    'output:\n\n# Connected to server\n# Server has half-closed the connection, waiting 0 seconds\n# Done\n',
  );
});
