/**
 * Walks through the first tutorial in a terminal, as an ordinary user. Each test types the commands of one section,
 * compares the output that the page shows, and then checks what introductions to Kubernetes claim about its topic.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Block, blocksOf, fileNameOf, outputsOf, showsOutput } from '../../../scripts/manual/page.ts';
import { repositoryText } from '../../../scripts/repository-text.ts';
import { findPackaged } from '../../support/installed.ts';
import { has } from '../../support/needs.ts';
import { withSecondRuns } from '../../support/second-runs.ts';
import { kubectlBinaries } from './binaries.ts';
import { isReadableByUser } from './ordinary-user.ts';
import { UserShell } from './user-shell.ts';

const sections = new Map(
  repositoryText('docs/tutorials/first-cluster.md')
    .split(/^## /m)
    .map((text) => [text.slice(0, text.indexOf('\n')), blocksOf(text)]),
);
const canRun =
  has('linux') &&
  kubectlBinaries().length > 0 &&
  findPackaged('curl') &&
  findPackaged('script', 'bsdutils') &&
  isReadableByUser();
const eventually = { timeout: 60_000, interval: 200 };

const pair = `
apiVersion: v1
kind: Pod
metadata: { name: pair, labels: { app: pair } }
spec:
  terminationGracePeriodSeconds: 1
  volumes: [{ name: shared, emptyDir: {} }]
  containers:
    - name: web
      image: nginx
      volumeMounts: [{ name: shared, mountPath: /usr/share/nginx/html }]
    - name: helper
      image: busybox
      command: [sleep, infinity]
      volumeMounts: [{ name: shared, mountPath: /work }]
`;
/** As in Kubernetes, a server that stops at once resets the connections that it has not accepted yet. */
const draining = `
spec:
  template:
    spec:
      containers:
        - name: nginx
          readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 }
          lifecycle: { preStop: { sleep: { seconds: 3 } } }
`;
const unhealthy = `
apiVersion: v1
kind: Pod
metadata: { name: unhealthy, labels: { app: web } }
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: web
      image: nginx
      readinessProbe: { exec: { command: ['false'] }, periodSeconds: 1 }
      livenessProbe: { exec: { command: ['false'] }, periodSeconds: 1, failureThreshold: 1 }
`;

describe.runIf(canRun).each(withSecondRuns(['simulated', 'worker']))('with %s pods', (runtime) => {
  const isSimulated = runtime === 'simulated';
  const answerOf = (pod: string) =>
    isSimulated ? `simulated container \\S+ of pod default/${pod}` : 'Welcome to nginx';
  const walked = new Set<string>();
  let shell: UserShell;
  const run = (line: string, code = 0) => shell.run(line, code);
  const get = async (what: string, path: string) => (await run(`kubectl get ${what} -o jsonpath='${path}'`)).trim();
  const save = (name: string, text: string) => writeFileSync(join(shell.home, name), text);
  const call = (url: string) => run(`curl -fsS --retry 5 --retry-all-errors ${url}`);

  beforeAll(async () => {
    shell = new UserShell();
    await shell.open();
  });
  afterAll(() => shell[Symbol.dispose]());

  async function useShell(line: string): Promise<string> {
    const { terminal } = shell;
    await terminal.type(`${line}\r`, line.includes(' run ') ? 'pressing enter' : /# $/);
    await terminal.type('echo answer-$((6*8\x7f7))\r', /answer-42\s.*# $/s);
    await terminal.type('echo before-$((1+1)); sleep 1000\r', 'before-2');
    await terminal.type('\x03', /# $/);
    await terminal.type('echo after-$((1+1))\r', /after-2\s.*# $/s);
    return shell.finish('\x04');
  }

  /** Types the commands of a section. Resolves with their output, by the beginning of the command. */
  async function walk(title: string, after = async (_line: string) => {}) {
    walked.add(title);
    const outputs: [string, string][] = [];
    const printed = new Map<Block, string>();
    for (const block of sections.get(title)) {
      if (fileNameOf(block) !== undefined) save(fileNameOf(block), block.code);
      for (const line of block.language === 'sh' ? block.code.trim().split('\n') : []) {
        const typed = line.includes('threemaster start') && !isSimulated ? `${line} --runtime ${runtime}` : line;
        const output = await (line.includes(' -it ') ? useShell(line) : run(typed, /# fails/.test(line) ? 1 : 0));
        outputs.push([line, output]);
        printed.set(block, (printed.get(block) ?? '') + output);
        await after(line);
      }
    }
    for (const { code, marks, commands } of outputsOf(sections.get(title)))
      expect(printed.get(commands), `the page shows:\n${code}`).toSatisfy((text) =>
        showsOutput(code, text, marks.get('varies')),
      );
    return (start: string) => outputs.findLast(([line]) => line.startsWith(start))[1];
  }

  test('start says whether pods are fake, and one master holds each lock', async () => {
    expect((await run('id -u')).trim()).not.toBe('0');
    const output = await walk('Start a cluster');
    for (const command of ['npx threemaster start', 'npx threemaster status'])
      expect(/fake.*--runtime worker/.test(output(command))).toBe(isSimulated);
    expect(output('kubectl version')).toContain('Server Version: v1.');
    expect(output('kubectl cluster-info')).toContain('is running at');
    expect(output('kubectl get nodes').match(/ Ready /g)).toHaveLength(3);
    const holders = await get('-n kube-system lease kube-controller-manager kube-scheduler', '{..holderIdentity}');
    expect(holders).toMatch(/^master-\d\S* master-\d\S*$/);
  });

  test('a pod answers through the API server, and its containers share an address and a volume', async () => {
    const output = await walk('Run a pod');
    expect(/fake.*--runtime/is.test(output('kubectl describe'))).toBe(isSimulated);
    for (const port of [8001, 8002])
      expect(output(`curl -s --retry 5 --retry-connrefused http://127.0.0.1:${port}`)).toMatch(
        new RegExp(answerOf('hello')),
      );

    save('pair.yaml', pair);
    await run('kubectl create namespace prod && kubectl -n prod apply -f pair.yaml');
    await run('kubectl -n prod wait pod/pair --for=condition=Ready');
    expect(await run('kubectl -n prod describe pod pair')).toMatch(/^Node: +node-\d.*^IP: +127\./ms);
    await run(`kubectl -n prod exec pair -c helper -- sh -c 'echo shared > /work/index.html'`);
    expect(await run('kubectl -n prod exec pair -c web -- cat /usr/share/nginx/html/index.html')).toBe('shared\n');
    const fetched = await run('kubectl -n prod exec pair -c helper -- wget -qO- localhost', isSimulated ? 127 : 0);
    expect(fetched).toMatch(isSimulated ? /fake.*--runtime worker/s : 'shared');
  });

  test('files can be copied, and shells react to Enter, Backspace, Ctrl-C and Ctrl-D', async () => {
    const output = await walk('Look inside a pod');
    expect([output('kubectl exec hello'), output('cat copy')]).toEqual(['hello\n', 'greetings\n']);
    expect(output('kubectl run -it')).toContain('pod "shell" deleted');
  });

  test('Services of every type and an Ingress lead to the ready pods', async () => {
    const output = await walk('Deploy and expose an application');
    const answer = new RegExp(answerOf('web-'));
    expect(output('kubectl get deployments')).toMatch(/deployment.apps\/web +2\/2.*replicaset.apps\/web-\w+ +2 +2 +2/s);
    expect(output('curl')).toMatch(answer);
    expect(output('kubectl exec client')).toMatch(answer);
    expect(await call(`${await get('service web', '{.spec.clusterIP}')}:8080`)).toMatch(answer);
    const nodePort = await get('service web', '{.spec.ports[0].nodePort}');
    for (const node of (await get('nodes', '{..addresses[?(@.type=="InternalIP")].address}')).split(' '))
      expect(await call(`${node}:${nodePort}`)).toMatch(answer);

    await run('kubectl create service externalname alias --external-name web.default.svc.cluster.local');
    await expect.poll(() => run('kubectl exec client -- wget -qO- alias:8080'), eventually).toMatch(answer);
    await run(`kubectl create ingress web --rule='/*=web:8080'`);
    await run(`kubectl wait ingress/web --for=jsonpath='{.status.loadBalancer.ingress}'`);
    const ingress = '{.status.loadBalancer.ingress[0].ip}:{.status.loadBalancer.ingress[0].ports[0].port}';
    expect(await call(await get('ingress web', ingress))).toMatch(answer);

    save('unhealthy.yaml', unhealthy);
    await run('kubectl apply -f unhealthy.yaml');
    await expect.poll(() => get('pod unhealthy', '{..restartCount}'), eventually).toMatch(/^[1-9]/);
    const ready = '{..endpoints[?(@.conditions.ready==true)].targetRef.name}';
    expect(await get('endpointslices -l kubernetes.io/service-name=web', ready)).toMatch(/^web-\S+ web-\S+$/);
    await run('kubectl delete pod unhealthy');
  });

  test('requests are spread over the pods, and none fails during a rolling update with a preStop hook', async () => {
    save('draining.yaml', draining);
    await run('kubectl patch deployment web --patch-file draining.yaml && kubectl rollout status deployment/web');
    await expect.poll(() => get('pods -l app=web', '{.items[*].metadata.name}'), eventually).toMatch(/^\S+ \S+$/);
    const request = 'curl -fsS -m 20 http://$WEB:8080/';
    // The pods without the hook are gone, but stay in the routes for up to a second.
    const probes = `for i in $(seq 40); do ${request} &> /dev/null || echo LOST; done`;
    await expect.poll(() => run(probes), eventually).not.toMatch(/^LOST/m);
    const output = await walk('Scale and update', async (line) => {
      if (line.startsWith('kubectl scale')) await run(`while [ ! -e done ]; do ${request} || echo LOST; done &> log &`);
    });
    expect(output('kubectl get pods').match(/Running/g).length).toBeGreaterThanOrEqual(4);
    await run('touch done; wait $!');
    const log = await run('sort -u log');
    expect(log).toMatch(new RegExp(answerOf('web-')));
    expect(log).not.toMatch(/^LOST/m);
    await expect
      .poll(() => get('pods -l app=web', '{..spec.containers[0].image}'), eventually)
      .toMatch(/^(nginx:1.28 ?){4}$/);

    // The chance that 80 random choices miss one of four pods is below one in 10^9.
    const many = `for i in $(seq 80); do ${request}spread; done 2>&1`;
    const served = await run(isSimulated ? many : `${many}; kubectl logs -l app=web --prefix --tail=100`);
    const pods = served.split('\n').flatMap((line) => (line.includes('GET /spread') ? /web-\w+-\w+/.exec(line) : []));
    expect(new Set(pods).size).toBe(4);
  });

  test('pods are replaced, restarted by scaling to zero, and scaled by an autoscaler', async () => {
    const [victim] = (await get('pods -l app=web', '{.items[*].metadata.name}')).split(' ');
    await run(`kubectl delete pod ${victim}`);
    await run('kubectl wait deployment/web --for=jsonpath={.status.readyReplicas}=4');
    await run('kubectl scale --replicas=0 deployment web');
    await expect.poll(() => get('pods -l app=web', '{.items}'), eventually).toBe('[]');
    await run('kubectl scale --replicas=1 deployment web && kubectl autoscale deployment web --min=3 --max=3');
    await run('kubectl wait deployment/web --for=jsonpath={.status.readyReplicas}=3 && kubectl delete hpa web');
  });

  test('a StatefulSet has ordered pods, stable names and volumes that outlive it', async () => {
    const output = await walk('Keep state');
    expect(output('kubectl get persistentvolumeclaims')).toMatch(/data-db-0 +Bound.*data-db-1 +Bound/s);
    expect(output('kubectl exec db-1 -- cat')).toBe('saved\n');
    const times =
      '{.items[0].status.conditions[?(@.type=="Ready")].lastTransitionTime} {.items[1].metadata.creationTimestamp}';
    const [firstReady, secondCreated] = (await get('pods -l app=db', times)).split(' ');
    expect(Date.parse(secondCreated)).toBeGreaterThanOrEqual(Date.parse(firstReady));
    const address = await get('pod db-1', '{.status.podIP}');
    await expect
      .poll(() => run('kubectl exec client -- nslookup db-1.db.default.svc.cluster.local'), eventually)
      .toContain(address);
    await run('kubectl delete statefulset db');
  });

  test('the cluster serves without its leader', async () => {
    const output = await walk('Kill the leader', async (line) => {
      if (line.includes('rollout status'))
        expect(await call('http://$WEB:8080/')).toMatch(new RegExp(answerOf('web-')));
    });
    expect(output('npx threemaster status')).toContain('master-0 is down');
  });

  test('the pods of a node that fails or is deleted are replaced on the others', async () => {
    const movedFrom = async (node: string) => {
      const rows = await run('kubectl get pods -l app=web -o wide');
      return rows.split('\n').filter((row) => / 1\/1 +Running /.test(row) && !row.includes(node)).length;
    };
    expect(await movedFrom('node-0')).toBeLessThan(5);
    await walk('Kill a node', async (line) => {
      if (line.startsWith('kubectl get pods')) await expect.poll(() => movedFrom('node-0'), eventually).toBe(5);
    });
    expect(await movedFrom('node-1')).toBeLessThan(5);
    await run('npx threemaster kill node-1 && kubectl delete node node-1');
    await expect.poll(() => movedFrom('node-1'), eventually).toBe(5);
    await run('kubectl wait deployment/web --for=jsonpath={.status.readyReplicas}=5');
  });

  test('why explains the Deployment, and its pods and the cluster can be deleted', async () => {
    expect((await walk('Ask what happened'))('npx threemaster why')).toContain('5 of 5 ready replicas');
    await walk('Clean up', async (line) => {
      if (line.startsWith('kubectl delete'))
        await expect.poll(() => get('replicasets', '{.items}'), eventually).toBe('[]');
    });
    expect(await run('npx threemaster list')).toContain('no clusters');
    const skipped = [...sections].filter(([title, blocks]) => blocks.length > 0 && !walked.has(title));
    expect(skipped.map(([title]) => title)).toEqual([]);
  });
});
