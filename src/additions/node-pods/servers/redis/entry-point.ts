/**
 * Runs the server and the client of the images `redis` and `valkey/valkey`, with the programs that are installed on
 * this machine, under the preloaded lockstep library (../lockstep).
 */
import { unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import { EndlessWorkError, ServerError } from '../errors.ts';
import { runInLockstep } from '../lockstep/run.ts';
import type { ToolCall } from '../server.ts';
import { reportVersion } from '../version.ts';
import { serverSettings } from './image-options.ts';
import { buildOf } from './installation.ts';
import { pingOf, sendPing } from './ping.ts';

/** INFO shows the statistics of jemalloc. They would depend on the processors, and on chance that it draws. */
const jemalloc = 'narenas:1,dirty_decay_ms:-1,muzzy_decay_ms:-1,cache_oblivious:false';
const variables = { TZ: 'UTC', MALLOC_CONF: jemalloc, JE_MALLOC_CONF: jemalloc };
/** The rest of the log is routine. */
const tracedLog =
  /(?<= [*#] )(?:Ready to accept|DB loaded|(?:MASTER|PRIMARY) MODE|REPLICAOF|.*sync: Finished|Cluster state|Failover election won|.*short read|Bad file format|Error writing|[+-](?:odown|switch-master|tilt|failover-abort|convert-to-slave)).*/g;

const isClient = ({ tool }: ToolCall): boolean => tool.endsWith('-cli');

/** After an unusual reply, the real client asks again, and says what is wrong. */
export function checkReadiness(call: ToolCall): Promise<number> | null {
  const ping = isClient(call) ? pingOf(call) : null;
  if (ping === null) return null;
  return sendPing(ping).then((outcome) => {
    if (outcome === 'other') return start(call);
    if (ping.warning !== '') call.output('stderr', ping.warning);
    if (outcome === 'pong') call.output('stdout', 'PONG\n');
    else
      call.output(
        'stderr',
        `Could not connect to ${call.server.title} at ${ping.host}:${ping.port}: Connection refused\n`,
      );
    return outcome === 'pong' ? 0 : 1;
  });
}

export function start(call: ToolCall): Promise<number> {
  return isClient(call) ? startClient(call) : startServer(call);
}

async function startClient(call: ToolCall): Promise<number> {
  const { server, args, env } = call;
  // The rest of the environment could reach the loader of the machine.
  const own = Object.entries(env).filter(([name]) => /^(?:REDIS|VALKEY)CLI_/.test(name));
  return runInLockstep(call, {
    ...unscoped(() => buildOf(call, 'cli')),
    argv: [`${server.name}-cli`, ...args],
    env: { ...(Object.fromEntries(own) as Record<string, string>), ...variables },
    stopSignal: null,
    endless: () => endless(call.tool),
  });
}

async function startServer(call: ToolCall): Promise<number> {
  const { server, tool, image, simulation } = call;
  if (image === null) throw new ServerError(`only the image ${server.image} has this command`);
  const build = unscoped(() => buildOf(call, 'server'));
  reportVersion(call, build.version);
  const { args, isProtected } = serverSettings({ ...call, isSimulated: simulation !== null });
  return runInLockstep(call, {
    ...build,
    // Sentinel is the same program, which looks at its own name.
    argv: [tool, ...args],
    hidesClients: isProtected && simulation === null,
    // Lua orders the keys of a table by their addresses.
    env: { ...variables, ...(simulation && { LOCKSTEP_FIXED_ADDRESSES: '' }) },
    stopSignal: 'SIGTERM',
    tracedLog,
    endless: () => endless(server.title),
  });
}

function endless(title: string): EndlessWorkError {
  return new EndlessWorkError(
    `${title} was stopped, because a command or a script did not end within 10 s of CPU time or 2 minutes. In simulation, commands take no time on its clock, so no timeout can end them: correct it, or use less data`,
  );
}
