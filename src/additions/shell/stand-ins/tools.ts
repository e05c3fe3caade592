/**
 * The additional tools of built-in containers: tools that use the network or the machine, and servers. The tools of
 * the interpreter are always available. Servers are loaded when they are called, so that a thread for a small tool
 * such as `true` starts quickly.
 */

import { singleCommands } from '../../../kubernetes/ports/built-in-images.ts';
import { servers } from '../../../kubernetes/ports/server-catalog.ts';
import type { AsyncTool } from './async-tool.ts';
import { curl } from './curl.ts';
import { ip } from './ip.ts';
import { machineTools } from './machine-tools.ts';
import { nc } from './nc.ts';
import { netstat } from './netstat.ts';
import { networkTools } from './network-tools.ts';
import { pause } from './pause.ts';

function later(load: () => Promise<AsyncTool>): AsyncTool {
  return async (call) => (await load())(call);
}

const agnhost = later(async () => (await import('./agnhost/agnhost.ts')).agnhost);
const alone = (name: string): AsyncTool => later(async () => (await import('./agnhost/agnhost.ts')).alone(name));

const standIns: Readonly<Record<string, AsyncTool>> = {
  ...networkTools,
  ...machineTools,
  curl,
  ip,
  nc,
  netcat: nc,
  netstat,
  httpd: later(async () => (await import('./httpd.ts')).httpd),
  'httpd-foreground': later(async () => (await import('./httpd.ts')).httpdForeground),
  nginx: later(async () => (await import('./nginx/nginx.ts')).nginx),
  'redis-server': later(async () => (await import('./redis/server.ts')).redisServer),
  'redis-cli': later(async () => (await import('./redis/client.ts')).redisCli),
  pause,
  agnhost,
  // Tests use this name instead of the entry point of the image.
  'agnhost-2': agnhost,
  ...Object.fromEntries(singleCommands.map((name) => [name, alone(name)])),
};

const ofServer = (name: string): AsyncTool =>
  later(async () => (await import('./server-tools.ts')).serverTool(name, standIns[name]));

export const tools: Readonly<Record<string, AsyncTool>> = {
  ...standIns,
  ...Object.fromEntries(servers.flatMap((server) => server.tools).map((name) => [name, ofServer(name)])),
};
