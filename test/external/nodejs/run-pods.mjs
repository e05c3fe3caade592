// Runs each file of the arguments as a pod of one simulated cluster, and sends its result to the parent process.
import net from 'node:net';
import { pathToFileURL } from 'node:url';
import { Cluster } from 'threemaster';

// The name of an image affects the run, so it must not contain that of the temporary folder.
const images = Object.fromEntries(process.argv.slice(2).map((file, index) => [`test-${index}`, pathToFileURL(file)]));
const cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', images, simulated: { seed: 1 } });
const attemptTimeoutMs = net.getDefaultAutoSelectFamilyAttemptTimeout();

function podOf(name) {
  const container = {
    name,
    image: name,
    workingDir: process.cwd(),
    env: [
      { name: 'NODE_TEST_DIR', value: '/scratch' },
      // The tests would take the global `container` of a pod for a leak.
      { name: 'NODE_TEST_KNOWN_GLOBALS', value: '0' },
    ],
    volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }],
  };
  const volumes = [{ name: 'scratch', emptyDir: {} }];
  const spec = { restartPolicy: 'Never', terminationGracePeriodSeconds: 0, containers: [container], volumes };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec };
}

async function resultOf(name) {
  const endOf = ({ status }) => status.containerStatuses?.[0].state.terminated;
  const pod = await cluster.waitFor(`pod/${name}`, (each) => endOf(each) !== undefined, { timeoutMs: 40_000 });
  const { exitCode, message = '' } = endOf(pod);
  const log = await cluster.podLog(name);
  return {
    hasPassed: exitCode === 0 && !log.includes('# Skipped'),
    output: `exit code ${exitCode} ${message}\n${log}`,
  };
}

for (const name of Object.keys(images)) {
  // Each test multiplies this setting, which the pods of a process share.
  net.setDefaultAutoSelectFamilyAttemptTimeout(attemptTimeoutMs);
  await cluster.api.create(podOf(name));
  const result = await resultOf(name).catch((error) => ({ hasPassed: false, output: String(error) }));
  await new Promise((sent) => process.send(result, sent));
  await cluster.api.delete(`pod/${name}`);
}
process.exit();
