/**
 * The webhook servers of agnhost: `webhook` admits and changes objects, and `crd-conversion-webhook` converts them.
 * Models test/images/agnhost.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { delay } from '../delay.ts';
import { bodyOf, type Handler, respond, serve, serveUntilEnd } from '../http-serving.ts';
import type { Log } from '../log.ts';
import { type AdmissionDecision, type AdmissionRequest, admissionRules, type Rule } from './admission-rules.ts';
import { command, identityOf, refuse, route } from './command.ts';
import { int, text } from './flags.ts';
import { quoted } from './go.ts';

const slowMs = 5_000;

const flags = {
  'tls-cert-file': text('', 'File of the certificate'),
  'tls-private-key-file': text('', 'File of its key'),
  port: int(443, 'Port for HTTPS'),
};

interface Review<Request> {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly request?: Request;
}

/** Reads the review in a request. If it is invalid, sends an error and resolves with null. */
async function reviewOf<Request>(
  request: IncomingMessage,
  response: ServerResponse,
  kind: string,
): Promise<Review<Request> | null> {
  const body = (await bodyOf(request)).toString('utf8');
  try {
    const review = JSON.parse(body) as Review<Request>;
    if (review.kind === kind && typeof review.request === 'object') return review;
    refuse(response, 400, `Unsupported group version kind: ${review.apiVersion ?? ''}, Kind=${review.kind ?? ''}`);
  } catch (error) {
    refuse(response, 400, `Request could not be decoded: ${(error as Error).message}`);
  }
  return null;
}

const ready: Handler = (_request, _url, response) => respond(response, 200, 'ok');

export const webhook = command({
  summary: 'Admits, refuses and changes objects for API servers, over HTTPS',
  flags: { ...flags, 'sidecar-image': text('', 'Image of the container that /mutating-pods-sidecar adds') },
  async run(call, values, log) {
    const identity = await identityOf(call, values['tls-cert-file'], values['tls-private-key-file']);
    const routes = Object.entries(admissionRules).map(
      ([path, rule]) => [path, reviewing(rule, values['sidecar-image'], log)] as const,
    );
    const server = await serve(
      call.container,
      values.port,
      route({ ...Object.fromEntries(routes), '/readyz': ready }),
      identity,
    );
    log.print(`Serving on port ${values.port}.`);
    return serveUntilEnd(call, [server]);
  },
});

function reviewing(rule: Rule, sidecar: string, log: Log): Handler {
  return async (request, { pathname }, response) => {
    const review = await reviewOf<AdmissionRequest>(request, response, 'AdmissionReview');
    if (review?.request === undefined) return;
    const { operation, name = '' } = review.request;
    if (pathname.endsWith('delay-5s')) await delay(slowMs);
    const verdict = rule(review.request, sidecar);
    log.print(
      `${pathname}: ${operation} ${name}: ${verdict === 'silence' ? verdict : verdict.isAllowed ? 'allowed' : 'refused'}`,
    );
    if (verdict === 'silence') return;
    const { apiVersion, kind } = review;
    const said = { apiVersion, kind, response: { uid: review.request.uid, ...describe(verdict) } };
    respond(response, 200, JSON.stringify(said), 'application/json');
  };
}

function describe(verdict: Exclude<AdmissionDecision, 'silence'>): object {
  if (!verdict.isAllowed) {
    const { message, reason, code } = verdict;
    const status = {
      metadata: {},
      ...(code === undefined ? {} : { status: 'Failure', code }),
      ...(message === undefined ? {} : { message }),
      ...(reason === undefined ? {} : { reason }),
    };
    return { allowed: false, status };
  }
  if (verdict.changes === undefined) return { allowed: true };
  return {
    allowed: true,
    patch: Buffer.from(JSON.stringify(verdict.changes)).toString('base64'),
    patchType: 'JSONPatch',
  };
}

interface ConversionRequest {
  readonly uid: string;
  readonly desiredAPIVersion: string;
  readonly objects: readonly Versioned[];
}

interface Versioned {
  readonly apiVersion: string;
  readonly [field: string]: unknown;
}

export const crdConversionWebhook = command({
  summary: 'Converts objects of stable.example.com for API servers, over HTTPS',
  flags,
  async run(call, values, log) {
    const identity = await identityOf(call, values['tls-cert-file'], values['tls-private-key-file']);
    const server = await serve(
      call.container,
      values.port,
      route({ '/crdconvert': convertAll, '/readyz': ready }),
      identity,
    );
    log.print(`Serving on port ${values.port}.`);
    return serveUntilEnd(call, [server]);
  },
});

async function convertAll(request: IncomingMessage, _url: URL, response: ServerResponse): Promise<void> {
  const review = await reviewOf<ConversionRequest>(request, response, 'ConversionReview');
  if (review?.request === undefined) return;
  const { uid, objects, desiredAPIVersion } = review.request;
  let outcome: object;
  try {
    const convertedObjects = objects.map((each) => ({
      ...converted(each, desiredAPIVersion),
      apiVersion: desiredAPIVersion,
    }));
    outcome = { convertedObjects, result: { metadata: {}, status: 'Success' } };
  } catch (error) {
    outcome = { convertedObjects: [], result: { metadata: {}, status: 'Failure', message: (error as Error).message } };
  }
  const { apiVersion, kind } = review;
  respond(response, 200, JSON.stringify({ apiVersion, kind, response: { uid, ...outcome } }), 'application/json');
}

const first = 'stable.example.com/v1';
const second = 'stable.example.com/v2';

/** Converts an object. Version 1 has the host and the port in one field, version 2 in two. */
function converted(object: Versioned, version: string): object {
  const { apiVersion: from } = object;
  if (from === version) throw new Error(`conversion from a version to itself should not call the webhook: ${version}`);
  if (from !== first && from !== second) throw new Error(`unexpected conversion version ${quoted(from)}`);
  if (version !== first && version !== second) throw new Error(`unexpected conversion version ${quoted(version)}`);
  if (from === first) {
    const { hostPort, ...rest } = object;
    if (hostPort === undefined) return rest;
    const [host, port, ...more] = String(hostPort).split(':');
    if (port === undefined || more.length > 0) throw new Error(`invalid hostPort value \`${String(hostPort)}\``);
    return { ...rest, host, port };
  }
  const { host, port, ...rest } = object;
  return host === undefined && port === undefined
    ? rest
    : { ...rest, hostPort: `${String(host ?? '')}:${String(port ?? '')}` };
}
