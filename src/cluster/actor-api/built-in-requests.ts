/**
 * Validates the requests that a spawned actor (an actor of user code) sends with `ask$` to a built-in actor. API
 * servers and store replicas trust their senders, so a malformed request must be refused before it reaches them.
 */
import { describeProblem, plainData } from '../../base/argument-checks.ts';
import { anyRequest } from '../../kubernetes/protocol/request-check.ts';
import type { Body } from '../../runtime/actor/protocol.ts';
import { requestProblem } from '../../store/replica/request-shape.ts';
import type { StoreRequest } from '../../store/replica/store-request.ts';

export function builtInRequestProblem(to: string, { type, request }: Body): string | null {
  const unsendable = plainData(request);
  if (unsendable !== null) return describeProblem('the request', unsendable);
  if (to.endsWith('/apiserver') && type === 'readiness') return null;
  if (to.endsWith('/apiserver') && type === 'call') {
    const problem = anyRequest(request);
    return problem === null ? null : describeProblem('the request', problem);
  }
  if (to.endsWith('/store') && type === 'request') return storeRequestProblem(request as StoreRequest);
  return 'it is a built-in actor; use `api` for objects';
}

function storeRequestProblem(request: StoreRequest): string | null {
  const problem = requestProblem(request);
  if (problem !== null) return problem;
  const skipsQuota =
    request.type === 'transaction' ? request.isVital : request.type === 'leaseGrant' && request.isReserved;
  return skipsQuota
    ? "only the cluster's own components can write beyond the quota; remove isVital or isReserved"
    : null;
}
