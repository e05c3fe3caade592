/**
 * The subcommands of `agnhost`, Kubernetes' e2e test program, that check that traffic between pods keeps its source
 * address (no SNAT). Models test/images/agnhost: no-snat-test, no-snat-test-proxy.
 */
import { isIP } from 'node:net';
import { ask } from '../http-asking.ts';
import { respond, serve, serveUntilEnd } from '../http-serving.ts';
import { addressOf, command, route } from './command.ts';
import { text } from './flags.ts';
import { quoted } from './go.ts';

const responseMs = 30_000;

export const noSnatTest = command({
  summary: 'Asks other pods from which address they are asked',
  flags: { port: text('8080', 'Port') },
  async run(call, { port }) {
    const { POD_IP: pod, NODE_IP: node } = call.env;
    for (const [name, address] of Object.entries({ POD_IP: pod, NODE_IP: node })) {
      if (address === undefined) throw new Error(`${name} env var was not present in the environment`);
      if (isIP(address) === 0)
        throw new Error(`${name} env var contained ${quoted(address)}, which is not an IP address`);
    }
    const check = async (target: string): Promise<string | null> => {
      try {
        const { body } = await ask(call.container, new URL(`http://${target}/whoami`), { timeoutMs: responseMs });
        const seen = body.toString('utf8').replace(/:\d+$/, '');
        if (seen === pod) return null;
        const start = `Returned ip ${quoted(seen)} != my Pod ip ${quoted(pod ?? '')}`;
        return seen === node
          ? `${start}, == my Node ip ${quoted(seen)} - SNAT`
          : `${start} or my Node ip ${quoted(node ?? '')} - SNAT to unexpected ip`;
      } catch (error) {
        return (error as Error).message;
      }
    };
    const handler = route({
      '/whoami': ({ socket }, _url, response) => respond(response, 200, addressOf(socket)),
      '/checknosnat': async (_request, { searchParams }, response) => {
        const failures = (await Promise.all((searchParams.get('ips') ?? '').split(',').map(check))).filter(
          (each) => each !== null,
        );
        respond(response, failures.length === 0 ? 200 : 500, failures.join(', '));
      },
    });
    return serveUntilEnd(call, [await serve(call.container, Number(port), handler)]);
  },
});

export const noSnatTestProxy = command({
  summary: 'Hands the question of no-snat-test on',
  flags: { port: text('31235', 'Port') },
  async run(call, { port }) {
    const handler = route({
      '/checknosnat': async (_request, { searchParams }, response) => {
        const url = `http://${searchParams.get('target') ?? ''}/checknosnat?ips=${searchParams.get('ips') ?? ''}`;
        try {
          const { status, body } = await ask(call.container, new URL(url), { timeoutMs: responseMs });
          respond(response, status, body);
        } catch (error) {
          respond(response, 500, `error querying ${quoted(url)}, err: ${(error as Error).message}`);
        }
      },
    });
    return serveUntilEnd(call, [await serve(call.container, Number(port), handler)]);
  },
});
