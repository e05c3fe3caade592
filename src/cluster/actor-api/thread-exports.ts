/**
 * The exports of `threemaster` that the thread of a spawned actor has anyway. Its module gets these copies, so
 * `instanceof` recognizes the errors of its context, and the library is loaded only if the module needs more.
 */
import { StatusError } from '../../kubernetes/api/status.ts';
import { AskFailedError, StreamEndedError } from '../../runtime/actor/failure.ts';
import { defineActor } from '../../runtime/spawned/definitions.ts';
import { StoreRequestError } from '../../store/client/store-request-error.ts';

export const threadExports = { AskFailedError, StatusError, StoreRequestError, StreamEndedError, defineActor };
