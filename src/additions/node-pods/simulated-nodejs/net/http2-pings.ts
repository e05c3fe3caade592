/**
 * Makes HTTP/2 pings deterministic for the program of a pod in a simulation. Node.js would take the payload of a ping,
 * and the time until its acknowledgement, from the real clock.
 */
import type { Http2SessionHandle } from '../../../../platform/nodejs/internals.ts';

type Acknowledged = Parameters<Http2SessionHandle['settings']>[0];

export function timePingsVirtually(session: Http2SessionHandle): void {
  const { ping, settings } = session;
  session.ping = (payload, done) =>
    ping.call(session, payload ?? Buffer.from(BigUint64Array.of(process.hrtime.bigint()).buffer), timed(done));
  session.settings = (done) => settings.call(session, timed(done));
}

function timed(done: Acknowledged): Acknowledged {
  const startMs = performance.now();
  return (isAcknowledged, _, payload) => done(isAcknowledged, performance.now() - startMs, payload);
}
