import type { Certificate } from 'node:tls';

/** Returns the organizations in the subject of a certificate. Contrary to its type, there can be several. */
export function organizationsOf(subject: Certificate | undefined): readonly string[] {
  const named: string | readonly string[] | undefined = subject?.O;
  return [named ?? []].flat();
}
