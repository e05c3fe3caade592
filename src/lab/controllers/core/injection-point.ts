/**
 * Identifies the requests of a controller or operator, so that a fault can be injected at the same request in another
 * run. Such an injection point consists of the verb, the object and the step of the test scenario. Sequence numbers
 * would not work, because real threads and processes never send all requests in the same order.
 */

import { parseBody } from '../../../kubernetes/api/body.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import { decodeProtobuf } from '../../../kubernetes/kinds/decoding/decode-protobuf.ts';
import { builtInSchemas } from '../../../kubernetes/kinds/decoding/schema.ts';
import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { stableName } from './random-names.ts';

/** A request of an operator, without the count that distinguishes equal requests. */
export interface OperatorRequest {
  /** The last step of the scenario that was applied before. 0: none. */
  readonly step: number;
  /** Such as `create`. */
  readonly verb: string;
  /** The plural, with the subresource: `sites/status`. */
  readonly resource: string;
  /** `default/shop`, or `shop` for an object without a namespace. A `*` replaces the random end of a name. */
  readonly object: string;
}

export interface InjectionPoint extends OperatorRequest {
  /** Counts equal requests in the same step, from 1. */
  readonly time: number;
}

const form = /^([a-z]+) (\S+)(?: ([^#]+?))?(?: #([1-9]\d*))? in step (\d+)$/;

/** Returns a string such as `create secrets default/shop-volume in step 1`. The second equal request has ` #2`. */
export function pointText({ time, step, ...request }: InjectionPoint): string {
  return `${requestText(request)}${time === 1 ? '' : ` #${time}`} in step ${step}`;
}

export function requestText({ verb, resource, object }: Omit<OperatorRequest, 'step'>): string {
  return object === '' ? `${verb} ${resource}` : `${verb} ${resource} ${object}`;
}

/** Parses a string of `pointText`. Returns null for other strings. */
export function parsePoint(text: string): InjectionPoint | null {
  const [, verb, resource = '', object = '', time = '1', step] = form.exec(text) ?? [];
  return verb === undefined ? null : { step: Number(step), verb, resource, object, time: Number(time) };
}

/** Numbers the requests of one run. */
export class PointCounter {
  readonly #times = new Map<string, number>();

  next(request: OperatorRequest): InjectionPoint {
    const key = `${request.step} ${requestText(request)}`;
    const time = (this.#times.get(key) ?? 0) + 1;
    this.#times.set(key, time);
    return { ...request, time };
  }
}

/**
 * Returns the oldest revision that the reply to a read may have. Null if it must have the newest or an exact one, as
 * without a resourceVersion.
 */
export function oldestAllowed({ verb, subresource, parameters }: ResourceRequest): number | null {
  const { resourceVersion = '', resourceVersionMatch, continue: page = '' } = parameters;
  const isRead = (verb === 'get' || verb === 'list') && subresource === '';
  const mayBeOld = resourceVersion !== '' && resourceVersionMatch !== 'Exact' && page === '';
  return isRead && mayBeOld ? Number(resourceVersion) : null;
}

/** Returns the parameters of a list that shows the state at a revision. */
export function exactlyAt(revision: number): Readonly<Record<string, string>> {
  return { resourceVersion: String(revision), resourceVersionMatch: 'Exact' };
}

export function describeRequest(request: ResourceRequest): Omit<OperatorRequest, 'step'> {
  const { verb, resource, subresource, namespace, name } = request;
  const own = name === '' && verb === 'create' ? nameInBody(request) : name;
  const joined = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('/');
  return { verb, resource: joined(resource, subresource), object: joined(namespace, own) };
}

/** Returns the name of a new object, or `web-*` for a name with a random end. Empty if there is none. */
function nameInBody(request: ResourceRequest): string {
  const { name, generateName } = sentObject(request).metadata ?? {};
  return stableName({ name: String(name ?? ''), generateName: String(generateName ?? '') });
}

/** Returns the object or the patch in a request, unchecked. Without one, the result has no fields. */
export function sentObject({ group, version, body }: ResourceRequest): Partial<AnyObject> {
  if (body === null) return {};
  try {
    const { encoding, bytes } = body;
    const object: unknown =
      encoding === 'protobuf'
        ? decodeProtobuf(bytes, { group, version, kind: '' }, builtInSchemas)
        : parseBody(bytes, encoding);
    return object ?? {};
  } catch {
    // The API server will refuse the body.
    return {};
  }
}
