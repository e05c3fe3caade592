/**
 * Implements the Passwords port, through which an actor hashes and verifies the passwords of etcd's users, with scrypt
 * (RFC 7914). A hash has the form `scrypt$SALT$KEY`, both as base64url.
 */
import { randomBytes, scrypt, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';
import type { PasswordCommand, PasswordEvent } from '../../../kubernetes/ports/password-port.ts';
import type { Port } from '../../../runtime/actor/port.ts';

const derive: (password: string, salt: Buffer, bytes: number) => Promise<unknown> = promisify(scrypt);
const keyBytes = 32;
const saltBytes = 16;

export function openPasswords(emit: (event: PasswordEvent) => void): Port<PasswordCommand> {
  let isClosed = false;
  const handle = async (command: PasswordCommand): Promise<void> => {
    const event = await reply(command);
    if (!isClosed) emit(event);
  };
  return {
    handle: (command) => void handle(command),
    close: () => {
      isClosed = true;
    },
  };
}

async function reply(command: PasswordCommand): Promise<PasswordEvent> {
  const { id, password } = command;
  if (command.type === 'hash') {
    const salt = randomBytes(saltBytes);
    const hash = ['scrypt', salt.toString('base64url'), (await keyOf(password, salt)).toString('base64url')].join('$');
    return { type: 'hashed', id, hash };
  }
  const [, salt = '', key = ''] = command.hash.split('$');
  const given = await keyOf(password, Buffer.from(salt, 'base64url'));
  const expected = Buffer.from(key, 'base64url');
  return { type: 'verified', id, isRight: given.length === expected.length && timingSafeEqual(given, expected) };
}

async function keyOf(password: string, salt: Buffer): Promise<Buffer> {
  return (await derive(password, salt, keyBytes)) as Buffer;
}
