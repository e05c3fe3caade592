/** The hash by which layers, trees and steps of builds are found again. */
import { createHash } from 'node:crypto';

export function hashOf(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}
