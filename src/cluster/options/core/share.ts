/**
 * The row of the option table (table.ts) for `shareWithPods`, which makes folders and ports of this machine available
 * to pods.
 */
import { either, listOf } from '../../../base/argument-checks.ts';
import { count, path, repeated } from './value-types.ts';

const port = count(1, 65_535);

export const shareRow = {
  check: listOf(either('a path such as ./data:/data, or a port from 1 to 65535', path.check, port.check)),
  parse: repeated<string | number>((given) => (/^\d+$/.test(given) ? port : path).parse(given)),
  form: 'PATH, PATH:NODE_PATH or a port, such as ./data:/data or 5432',
  isPath: true,
  default: [],
  help: 'shares a path of this machine with the nodes for `hostPath` volumes, as in `./data:/data`, or a port with `worker` pods at their 127.0.0.1',
  page: 'runtimes.md#share-a-folder-or-a-port',
  excludes: {
    simulated:
      'a simulation must replay from its seed, so it cannot use files or ports of the machine. Put the files into a ConfigMap and the server into a pod, or run on threads',
  },
  flag: {
    usage: '--share-with-pods <path-or-port>',
    isRepeatable: true,
    negation: { value: [], help: 'shares nothing' },
  },
} as const;
