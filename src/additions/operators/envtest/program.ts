/**
 * The entry of the programs `etcd` and `kube-apiserver` for tests. It is small, because tests start these programs
 * again and again. The cluster runs in another process.
 */
import { fileURLToPath } from 'node:url';
import { readEnvtestOptions } from './core/envtest-options.ts';
import { leave, runEtcd } from './etcd-program.ts';
import { runServer } from './server-program.ts';
import { enterSocketFolder, keyOf } from './sockets.ts';

const [, , name = '', ...given] = process.argv;
const typedIn = process.cwd();
const program = fileURLToPath(new URL('envtest-cluster.js', import.meta.url));
const shape = readEnvtestOptions(process.env);
if (typeof shape === 'string') leave(`${name}: ${shape}\n`, 1);
try {
  const folder = enterSocketFolder();
  const launchSite = { program, key: keyOf(shape), folder };
  void (name === 'etcd' ? runEtcd(given, launchSite) : runServer(given, launchSite, typedIn));
} catch (error) {
  leave(`${name}: ${(error as Error).message}\n`, 1);
}
