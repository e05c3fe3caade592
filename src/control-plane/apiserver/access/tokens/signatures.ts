/**
 * Signs and verifies service account tokens. Request handlers are flows (generators that the API server's actor
 * resumes) and do no I/O themselves, so each operation is queued as a command for the actor's Crypto port, and the flow
 * waits for the result.
 */

import { assert } from '../../../../base/assert.ts';
import type { CryptoCommand, CryptoEvent, SignatureAlgorithm } from '../../../../kubernetes/ports/crypto-port.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { PortRequests } from '../../../../runtime/actor/port-requests.ts';

export class Signatures {
  readonly #requests = new PortRequests<CryptoCommand, CryptoEvent>('crypto');

  /** Returns the signature of `bytes`. */
  *sign(bytes: Uint8Array): Flow<Uint8Array> {
    const event = yield* this.#requests.ask((id) => ({ type: 'sign', id, bytes }));
    assert(event.type === 'signed', 'a signature is answered by one', { id: event.id });
    return event.signature;
  }

  *verify(bytes: Uint8Array, signature: Uint8Array, algorithm: SignatureAlgorithm): Flow<boolean> {
    const event = yield* this.#requests.ask((id) => ({ type: 'verify', id, bytes, signature, algorithm }));
    return event.type === 'verified' && event.isValid;
  }

  /** Returns the commands for the Crypto port that flows have queued since the last call. */
  takeCommands(): readonly Effect[] {
    return this.#requests.takeCommands();
  }

  /** Takes a response from the port. Returns the signal that its flow waits for. */
  take(event: CryptoEvent): string {
    return this.#requests.take(event);
  }
}
