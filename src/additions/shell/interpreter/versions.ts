/**
 * Compares names with numbers like `sort -V`: `v2` comes before `v10`. Models glibc strverscmp without its rules for
 * leading zeros.
 */

const piece = /\d+|\D+/g;

/** Returns a negative number, zero or a positive number. */
export function compareVersions(left: string, right: string): number {
  const lefts = left.match(piece) ?? [];
  const rights = right.match(piece) ?? [];
  for (let index = 0; index < Math.max(lefts.length, rights.length); index += 1) {
    const a = lefts[index] ?? '';
    const b = rights[index] ?? '';
    if (a === b) continue;
    const areNumbers = /^\d/.test(a) && /^\d/.test(b);
    if (areNumbers && Number(a) !== Number(b)) return Number(a) - Number(b);
    // A pre-release such as `1.0~rc1` comes before the release.
    if (a.startsWith('~') !== b.startsWith('~')) return a.startsWith('~') ? -1 : 1;
    return a < b ? -1 : 1;
  }
  return 0;
}
