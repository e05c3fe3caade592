/**
 * Lists the exports of `threemaster` that the thread of a spawned actor has already loaded. The actor's module gets
 * these copies when it imports them, so `instanceof` recognizes the errors that its context throws, and the whole
 * library is loaded only if the module imports something else.
 */
import { StatusError } from '../../kubernetes/api/status.ts';
import { AskFailedError, StreamEndedError } from '../../runtime/actor/failure.ts';
import { defineActor } from '../../runtime/spawned/definitions.ts';
import { StoreRequestError } from '../../store/client/store-request-error.ts';
import { defineController } from './controllers/define-controller.ts';

export const threadExports = {
  AskFailedError,
  StatusError,
  StoreRequestError,
  StreamEndedError,
  defineActor,
  defineController,
};
