/**
 * Adds the startup warnings about an API server's flags to its responses as `Warning` headers, because test frameworks
 * hide the server's own output. Only the first responses for each user agent and verb get them, so that they do not
 * fill the client's log.
 */
import type { ApiRequest, ApiResponse } from '../../../kubernetes/protocol/apiserver.ts';
import { isOpenPath } from '../access/authorization.ts';
import { isInternal } from '../access/internal.ts';

const responsesMax = 10;
/** Programs beyond this number get no warnings. */
const programsMax = 1_000;

export class StartWarnings {
  readonly #texts: readonly string[];
  /** The number of responses with warnings, by verb and user agent. */
  readonly #counts = new Map<string, number>();

  constructor(texts: readonly string[] = []) {
    this.#texts = texts;
  }

  addTo(request: ApiRequest, response: ApiResponse): ApiResponse {
    if (this.#texts.length === 0 || isInternal(request)) return response;
    if (request.type === 'nonResource' && isOpenPath(request.path)) return response;
    const program = request.type === 'resource' ? `${request.verb} ${request.userAgent}` : '';
    const count = this.#counts.get(program) ?? (this.#counts.size < programsMax ? 0 : responsesMax);
    if (count >= responsesMax) return response;
    this.#counts.set(program, count + 1);
    return { ...response, warnings: [...response.warnings, ...this.#texts] };
  }
}
