/** Returns whether an error means that the disk is full or a disk quota is exceeded. */
export function isNoSpace(error: unknown): boolean {
  const { code } = (error ?? {}) as NodeJS.ErrnoException;
  return code === 'ENOSPC' || code === 'EDQUOT';
}

export function fullMessage(path: string): string {
  return `the disk of ${path} is full. The data is intact; free some space and try again`;
}
