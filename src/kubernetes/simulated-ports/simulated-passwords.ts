/**
 * Simulates the Passwords port, which hashes the passwords of the users of etcd's API. Its hashes have no salt, so that
 * the same seed gives the same run.
 */
import { utf8 } from '../../base/bytes.ts';
import { RunningHash } from '../../base/hash.ts';
import type { Port } from '../../runtime/actor/port.ts';
import type { PasswordCommand, PasswordEvent } from '../ports/password-port.ts';

export function openSimulatedPasswords(emit: (event: PasswordEvent) => void): Port<PasswordCommand> {
  return { handle: (command) => emit(reply(command)), close: () => {} };
}

function reply(command: PasswordCommand): PasswordEvent {
  const { id } = command;
  const running = new RunningHash();
  running.addBytes(utf8(command.password));
  const hash = running.digest();
  return command.type === 'hash'
    ? { type: 'hashed', id, hash }
    : { type: 'verified', id, isRight: hash === command.hash };
}
