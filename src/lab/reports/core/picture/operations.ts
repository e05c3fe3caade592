/** Describes a client's request and classifies its result, for that client's row in the timeline chart of a run. */

import { leavesOutcomeUnknown } from '../../../../kubernetes/client/retry.ts';
import type { ApiResponse } from '../../../../kubernetes/protocol/apiserver.ts';
import type { AskOutcome } from '../../../../runtime/actor/flow.ts';
import type { Body } from '../../../../runtime/actor/protocol.ts';
import type { StoreReply } from '../../../../store/replica/store-request.ts';
import { describeRequestTo } from '../../../replay/core/messages/describe.ts';
import { isApiServer, memberOf } from '../../../replay/core/participants.ts';
import type { ClientOperation } from './recording.ts';

/** The cluster sends these when it finds the target of a fault or changes its masters. */
const administration = /^(status|readRevision|transferLeadership|member[A-Z]\w*)$/;

/** Returns what a request does and how it ended, or null if it is not about the data of the store or the API. */
export function operationOf(
  to: string,
  body: Body,
  outcome: AskOutcome<unknown>,
): Pick<ClientOperation, 'text' | 'result'> | null {
  const request = describeRequestTo(to, body);
  if (request === null || administration.test(request.type)) return null;
  const { type, parts } = request;
  const [summary, result] = resultOf(outcome, isApiServer(to), type);
  const isWrite = parts.some((part) => part.type === 'write');
  // Values can be secret.
  const text = `${type} ${parts[0]?.name ?? ''} at ${memberOf(to)}: ${summary}`;
  return { text, result: result === 'unclear' && !isWrite ? 'failed' : result };
}

function resultOf(
  outcome: AskOutcome<unknown>,
  isOfApi: boolean,
  verb: string,
): readonly [string, ClientOperation['result']] {
  if (outcome.type === 'failed') return [outcome.failure.code, outcome.failure.definite ? 'failed' : 'unclear'];
  if (isOfApi) {
    const response = outcome.reply as ApiResponse;
    const { status } = response;
    // An object can be absent, but a list is only missing if its API is.
    if (status < 400 || (status === 404 && verb !== 'list')) return [String(status), 'done'];
    return [String(status), leavesOutcomeUnknown(response) ? 'unclear' : 'failed'];
  }
  const reply = outcome.reply as StoreReply;
  return reply.type === 'failed' ? [reply.error.code, reply.error.definite ? 'failed' : 'unclear'] : ['done', 'done'];
}
