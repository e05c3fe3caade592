/** Checks the version of Node.js before any code is loaded that an old version cannot parse. */
const oldest = [20, 19] as const;

export function versionProblem(version: string): string | null {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const isEnough = major > oldest[0] || (major === oldest[0] && minor >= oldest[1]);
  return isEnough ? null : `threemaster needs Node.js ${oldest.join('.')} or later; this is ${version}`;
}
