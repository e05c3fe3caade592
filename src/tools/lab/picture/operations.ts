/** Describes the requests of clients for their lanes. */

import type { ApiResponse } from '../../../kubernetes/protocol/apiserver.ts';
import type { AskOutcome } from '../../../runtime/actor/flow.ts';
import type { Body } from '../../../runtime/actor/protocol.ts';
import type { StoreReply, StoreRequest } from '../../../store/replica/store-request.ts';
import { ofApiRequest } from '../replay/messages/api-messages.ts';
import { apiRequestIn } from '../replay/messages/describe.ts';
import { ofStoreRequest } from '../replay/messages/store-messages.ts';
import { isStore, memberOf } from '../replay/places.ts';
import type { ClientOperation } from './recording.ts';

/** The cluster sends these when it finds the target of a fault or changes its masters. */
const administration = /^(status|readRevision|transferLeadership|member[A-Z]\w*)$/;

/** Returns what a request does and how it ended, or null if it is not about the data of the store or the API. */
export function operationOf(
  to: string,
  body: Body,
  outcome: AskOutcome<unknown>,
): Pick<ClientOperation, 'text' | 'result'> | null {
  const ofApi = apiRequestIn(to, body);
  const ofStore = isStore(to) && body.type === 'request' ? (body.request as StoreRequest) : null;
  if (ofStore === null ? ofApi === null : administration.test(ofStore.type)) return null;
  const { type, parts } = ofApi === null ? ofStoreRequest(ofStore as StoreRequest) : ofApiRequest(ofApi);
  const { answer, result } = resultOf(outcome, ofApi !== null);
  const isWrite = parts.some((part) => part.type === 'write');
  // Values can be secret.
  const text = `${type} ${parts[0]?.name ?? ''} at ${memberOf(to)}: ${answer}`;
  return { text, result: result === 'unclear' && !isWrite ? 'failed' : result };
}

function resultOf(
  outcome: AskOutcome<unknown>,
  isOfApi: boolean,
): { answer: string; result: ClientOperation['result'] } {
  const failed = ({ code, definite }: { readonly code: string; readonly definite: boolean }) =>
    ({ answer: code, result: definite ? 'failed' : 'unclear' }) as const;
  if (outcome.type === 'failed') return failed(outcome.failure);
  if (isOfApi) {
    const { status } = outcome.reply as ApiResponse;
    return status < 400 || status === 404
      ? { answer: String(status), result: 'done' }
      : failed({ code: String(status), definite: status !== 504 });
  }
  const reply = outcome.reply as StoreReply;
  return reply.type === 'failed' ? failed(reply.error) : { answer: 'done', result: 'done' };
}
