/**
 * The entry points of the built-in images, which the `worker` runtime runs on a thread in place of a real image. They
 * are keyed by the last part of the image name, such as `web` for `threemaster/web`. Some are stand-ins: small
 * reimplementations of well-known programs such as nginx and Redis.
 */
import { must } from '../../../base/assert.ts';
import { petImages, singleCommands } from '../../../kubernetes/ports/built-in-images.ts';
import { entryPointOf } from '../../../kubernetes/ports/server-catalog.ts';
import type { Container, ContainerMain } from '../../node-pods/container/container.ts';
import { echoServer } from './echo.ts';
import { keyValueStore } from './kv.ts';
import { load } from './load.ts';
import { ownServer } from './own-server.ts';
import { runTool } from './run-tool.ts';
import { tutorials } from './tutorials.ts';
import { web } from './web.ts';

/** Returns an image that always starts the same program. `usual` contains the arguments if the pod has none. */
function always(program: string, ...usual: readonly string[]): ContainerMain {
  return (container) => runTool(container, [program, ...(container.args.length === 0 ? usual : container.args)]);
}

/**
 * Returns an image that starts its program unless the arguments name another one. If the first argument is an option,
 * it belongs to the image's program.
 */
function usually(program: string, ...usual: readonly string[]): ContainerMain {
  return (container) => {
    const [first] = container.args;
    if (first === undefined) return runTool(container, [program, ...usual]);
    return runTool(container, first.startsWith('-') ? [program, ...container.args] : container.args);
  };
}

const nginx = usually('nginx', '-g', 'daemon off;');

/**
 * Starts the nginx stand-in. A pod that sets `--port`, `--root` or only $PORT gets `threemaster/web` instead, because
 * those are its options.
 */
function nginxOrWeb(container: Container): ReturnType<ContainerMain> {
  const { args, env, fs } = container;
  const isForWeb = args.some((arg) => /^--(port|root)\b/.test(arg));
  const hasPort = args.length === 0 && env['PORT'] !== undefined && !fs.exists('/etc/nginx/templates');
  return isForWeb || hasPort ? web(container) : nginx(container);
}

export const builtIns: Readonly<Record<string, ContainerMain>> = {
  web,
  echo: echoServer,
  shell: (container) => runTool(container),
  load,
  kv: keyValueStore,
  agnhost: always('/agnhost', 'pause'),
  nginx: nginxOrWeb,
  httpd: usually('httpd-foreground'),
  redis: usually('redis-server'),
  server: (container) =>
    runTool(container, entryPointOf(must(ownServer(), 'the image has a server'), container.args, container.env)),
  pause: always('/pause'),
  ...tutorials,
  ...Object.fromEntries(singleCommands.map((name) => [name, always(`/${name}`)])),
  ...Object.fromEntries(petImages.map((name) => [name, always('/test-webserver')])),
};
