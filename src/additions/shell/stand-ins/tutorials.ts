/**
 * Stand-ins for the images that the Kubernetes tutorials deploy, such as `hello-app` and `hpa-example`, so that the
 * tutorials work without pulling them. They respond as the documentation shows.
 */
import type { IncomingMessage } from 'node:http';
import { setImmediate as turn } from 'node:timers/promises';
import type { tutorialImages } from '../../../kubernetes/ports/built-in-images.ts';
import type { Container, ContainerMain } from '../../node-pods/container/container.ts';
import { bodyOf, endPolitely, type Handler, respond, serve } from './http-serving.ts';

function server(usualPort: number, handlerOf: (container: Container) => Handler): ContainerMain {
  return async (container) => {
    const port = Number(container.env['PORT'] ?? usualPort);
    endPolitely(container, [await serve(container, port, handlerOf(container))]);
    container.stdout.write(`Server listening on port ${port}\n`);
  };
}

function helloApp(version: string): ContainerMain {
  return server(8_080, ({ hostname, stdout }) => (_request, url, response) => {
    stdout.write(`Serving request: ${url.pathname}\n`);
    respond(response, 200, `Hello, world!\nVersion: ${version}\nHostname: ${hostname}\n`);
  });
}

/** The number of additions for one request. With enough requests, an autoscaler notices the load. */
const sums = 10_000_000;
const sumsPerTurn = 1_000_000;

const workingHandler: Handler = async (_request, _url, response) => {
  let sum = 0.0001;
  for (let done = 0; done < sums; done += 1) {
    sum += Math.sqrt(sum);
    if (done % sumsPerTurn === 0) await turn();
  }
  respond(response, 200, 'OK!');
};

async function described(request: IncomingMessage, url: URL, hostname: string): Promise<string> {
  const { method = '', headers, httpVersion, socket } = request;
  const body = (await bodyOf(request)).toString();
  const lines = Object.entries(headers).map(([name, value]) => `\t${name}=${String(value)}`);
  return `

Hostname: ${hostname}

Pod Information:
\t-no pod information available-

Request Information:
\tclient_address=${socket.remoteAddress ?? ''}
\tmethod=${method}
\treal path=${request.url ?? '/'}
\tquery=${url.search.slice(1)}
\trequest_version=${httpVersion}
\trequest_scheme=http
\trequest_uri=http://${headers.host ?? ''}${request.url ?? '/'}

Request Headers:
${lines.toSorted().join('\n')}

Request Body:
${body === '' ? '\t-no body in request-' : body}

`;
}

export const tutorials: Readonly<Record<(typeof tutorialImages)[number], ContainerMain>> = {
  'hello-app': helloApp('1.0.0'),
  'hello-app-2': helloApp('2.0.0'),
  'node-hello': server(8_080, () => (_request, _url, response) => respond(response, 200, 'Hello Kubernetes!')),
  'hpa-example': server(80, () => workingHandler),
  echoserver: server(
    8_080,
    ({ hostname }) =>
      async (request, url, response) =>
        respond(response, 200, await described(request, url, hostname)),
  ),
};
