/** The client for control planes that listen on this machine. */
import { Agent, request } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { Observable } from 'rxjs';
import type { Client } from './control-plane.ts';

export function httpsClient(portOf: (master: string) => number, token: string): Client {
  const direct = new Agent({ keepAlive: true, rejectUnauthorized: false });
  // A load balancer chooses a server for each connection.
  const balanced = new Agent({ keepAlive: false, rejectUnauthorized: false });
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  return {
    nowMs: () => performance.now(),
    sleep: delay,
    open$: (master, { method, target: path, body }) =>
      new Observable((subscriber) => {
        const fail = (error: Error): void => subscriber.error(error);
        const agent = master === 'balancer' ? balanced : direct;
        const sent = request({ host: '127.0.0.1', port: portOf(master), method, path, headers, agent }, (incoming) => {
          const code = incoming.statusCode ?? 0;
          subscriber.next({ code, text: '' });
          incoming.setEncoding('utf8').on('data', (text: string) => subscriber.next({ code, text }));
          incoming.on('end', () => subscriber.complete()).on('error', fail);
        });
        sent.on('error', fail).end(body === undefined ? undefined : JSON.stringify(body));
        return () => sent.destroy();
      }),
  };
}
