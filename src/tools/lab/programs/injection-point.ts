/**
 * Injection points: the requests of a program, described so that they are found again in another run. Running numbers
 * would differ, because real threads and processes never send all requests in the same order.
 */

import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { nameInBody } from './name-in-body.ts';

/** What a program asks for, without a number. */
export interface ProgramRequest {
  /** The last step of the scenario that was applied before. 0: none. */
  readonly step: number;
  /** Such as `create`. */
  readonly verb: string;
  /** The plural, with the subresource: `sites/status`. */
  readonly resource: string;
  /** `default/shop`, or `shop` for an object without a namespace. A `*` replaces the random end of a name. */
  readonly object: string;
}

export interface InjectionPoint extends ProgramRequest {
  /** Counts equal requests in the same step, from 1. */
  readonly time: number;
}

const form = /^([a-z]+) (\S+)(?: ([^#]+?))?(?: #([1-9]\d*))? in step (\d+)$/;

/** Returns a text such as `create secrets default/shop-volume in step 1`. The second equal request has ` #2`. */
export function pointText({ time, step, ...request }: InjectionPoint): string {
  return `${requestText(request)}${time === 1 ? '' : ` #${time}`} in step ${step}`;
}

export function requestText({ verb, resource, object }: Omit<ProgramRequest, 'step'>): string {
  return object === '' ? `${verb} ${resource}` : `${verb} ${resource} ${object}`;
}

/** Parses a text of `pointText`. Returns null for other texts. */
export function parsePoint(text: string): InjectionPoint | null {
  const [, verb, resource = '', object = '', time = '1', step] = form.exec(text) ?? [];
  return verb === undefined ? null : { step: Number(step), verb, resource, object, time: Number(time) };
}

/** Numbers the requests of one run. */
export class PointCounter {
  readonly #times = new Map<string, number>();

  next(request: ProgramRequest): InjectionPoint {
    const key = `${request.step} ${requestText(request)}`;
    const time = (this.#times.get(key) ?? 0) + 1;
    this.#times.set(key, time);
    return { ...request, time };
  }
}

export function isWrite({ verb }: Pick<ProgramRequest, 'verb'>): boolean {
  return !['get', 'list', 'watch'].includes(verb);
}

/** Describes a request to an API server. The name of a new object is in its body. */
export function describeRequest(
  {
    verb,
    resource,
    subresource,
    namespace,
    name,
  }: Pick<ResourceRequest, 'resource' | 'subresource' | 'namespace' | 'name'> & { verb: string },
  body: { readonly encoding: string; readonly bytes: Uint8Array } | null,
): Omit<ProgramRequest, 'step'> {
  const own = name === '' && verb === 'create' && body !== null ? nameInBody(body.encoding, body.bytes) : name;
  const joined = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('/');
  return { verb, resource: joined(resource, subresource), object: joined(namespace, own) };
}
