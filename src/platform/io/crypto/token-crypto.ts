/**
 * Implements the Crypto port, through which an API server signs and verifies tokens, with node:crypto. It signs
 * synchronously on the actor's own thread, because a signature takes only a tenth of a millisecond.
 */
import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import type {
  CryptoArgs,
  CryptoCommand,
  CryptoEvent,
  SignatureAlgorithm,
} from '../../../kubernetes/ports/crypto-port.ts';
import type { Address } from '../../../runtime/actor/address.ts';
import type { Port } from '../../../runtime/actor/port.ts';

const dsaEncoding = 'ieee-p1363';
const hashes: Readonly<Record<SignatureAlgorithm, string>> = {
  ES256: 'sha256',
  ES384: 'sha384',
  ES512: 'sha512',
  RS256: 'sha256',
};

interface Verifier {
  readonly algorithm: SignatureAlgorithm;
  readonly key: KeyObject;
}

export function openTokenCrypto(
  emit: (event: CryptoEvent) => void,
  _self: Address,
  { tokenKey, acceptedKeys = [] }: CryptoArgs,
): Port<CryptoCommand> {
  const { algorithm: own = 'ES256' } = tokenKey;
  const privateKey = createPrivateKey(tokenKey.privateKey);
  const verifiers: readonly Verifier[] = [
    { algorithm: own, key: createPublicKey(privateKey) },
    ...acceptedKeys.map(({ algorithm, publicKey }) => ({ algorithm, key: createPublicKey(publicKey) })),
  ];
  const reply = (command: CryptoCommand): CryptoEvent => {
    const { id, bytes } = command;
    if (command.type === 'sign') {
      return { type: 'signed', id, signature: sign(hashes[own], bytes, { key: privateKey, dsaEncoding }) };
    }
    const { algorithm: used = 'ES256', signature } = command;
    const isValid = verifiers.some(
      ({ algorithm, key }) => algorithm === used && verify(hashes[used], bytes, { key, dsaEncoding }, signature),
    );
    return { type: 'verified', id, isValid };
  };
  return { handle: (command) => emit(reply(command)), close: () => {} };
}
