/**
 * Simulates the Crypto port (../ports/crypto-port.ts), with which an API server signs tokens. A checksum of the key and
 * the bytes replaces the signature, so that the same seed gives the same tokens. Such a signature protects nothing,
 * because the key is a constant.
 */

import { concatBytes, equalBytes, utf8 } from '../../base/bytes.ts';
import { RunningHash } from '../../base/hash.ts';
import type { Address } from '../../runtime/actor/address.ts';
import type { Port } from '../../runtime/actor/port.ts';
import type { CryptoArgs, CryptoCommand, CryptoEvent, TokenKey } from '../ports/crypto-port.ts';

export const simulatedTokenKey: TokenKey = { id: 'simulated', privateKey: 'simulated', x: '', y: '' };

export function openSimulatedCrypto(
  emit: (event: CryptoEvent) => void,
  _self: Address,
  { tokenKey }: CryptoArgs,
): Port<CryptoCommand> {
  const key = utf8(tokenKey.privateKey);
  return {
    handle: (command) => emit(reply(key, command)),
    close: () => {},
  };
}

function reply(key: Uint8Array, command: CryptoCommand): CryptoEvent {
  const signature = checksum(key, command.bytes);
  if (command.type === 'sign') return { type: 'signed', id: command.id, signature };
  return { type: 'verified', id: command.id, isValid: equalBytes(signature, command.signature) };
}

function checksum(key: Uint8Array, bytes: Uint8Array): Uint8Array {
  const hash = new RunningHash();
  hash.addBytes(concatBytes([key, bytes]));
  return utf8(hash.digest());
}
