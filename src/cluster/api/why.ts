/** Asks an API server why an object is in its present state. */
import type { Why } from '../../control-plane/why/why.ts';
import type { ApiClient, Reference } from './api-client.ts';
import { buildRequest } from './build-request.ts';

export interface WhyOptions extends Reference {
  /** Only the steps of this last time. Default: all that the cluster remembers. */
  readonly sinceMs?: number;
}

export async function explain(api: ApiClient, reference: string, options: WhyOptions): Promise<Why> {
  const { info, name } = await api.referenceOf(reference);
  const { sinceMs } = options;
  const since = sinceMs === undefined ? {} : { sinceSeconds: String(Math.max(1, Math.ceil(sinceMs / 1_000))) };
  const parameters = { output: 'json', ...since };
  const answer = await api.request(buildRequest('get', info, options, { name, subresource: 'why', parameters }));
  return answer as unknown as Why;
}
