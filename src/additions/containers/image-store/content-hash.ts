/** The SHA-256 hash by which the image store and the build cache find layers, file trees and build steps again. */
import { createHash } from 'node:crypto';

export function hashOf(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}
