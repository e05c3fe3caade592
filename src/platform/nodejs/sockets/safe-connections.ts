import { readAllByStream } from './http1-servers.ts';
import { readAllInPieces } from './http2-servers.ts';
import { closeFailingResets } from './resets.ts';

/**
 * Lets this thread end at any time, whatever programs or libraries in it do with their connections. Otherwise Node.js
 * could abort the process, or the thread could go on for ever.
 */
export function makeConnectionsSafe(): void {
  readAllByStream();
  readAllInPieces();
  closeFailingResets();
}
