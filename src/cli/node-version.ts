/** Checks the version of Node.js before any code is loaded that an old version cannot parse. */
const oldestMajor = 26;

export function versionProblem(version: string): string | null {
  if (Number.parseInt(version, 10) >= oldestMajor) return null;
  return `threemaster needs Node.js ${oldestMajor} or later; this is ${version}`;
}
