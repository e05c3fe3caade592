/**
 * The entry point of our stand-ins for the binaries `etcd` and `kube-apiserver`, which envtest starts. It is small,
 * because tests start these programs again and again. The cluster runs in another process (cluster-process.ts).
 */
import { fileURLToPath } from 'node:url';
import { readEnvtestOptions } from './core/envtest-options.ts';
import { exitWith, runEtcd } from './etcd-program.ts';
import { runServer } from './server-program.ts';
import { enterSocketFolder, keyOf } from './sockets.ts';

const [, , name = '', ...given] = process.argv;
const typedIn = process.cwd();
const program = fileURLToPath(new URL('envtest-cluster.js', import.meta.url));
const envtestOptions = readEnvtestOptions(process.env);
if (typeof envtestOptions === 'string') exitWith(`${name}: ${envtestOptions}\n`, 1);
try {
  const folder = enterSocketFolder();
  const launchSite = { program, key: keyOf(envtestOptions), folder };
  void (name === 'etcd' ? runEtcd(given, launchSite) : runServer(given, launchSite, typedIn));
} catch (error) {
  exitWith(`${name}: ${(error as Error).message}\n`, 1);
}
