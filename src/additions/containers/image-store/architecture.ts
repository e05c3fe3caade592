/** The names of architectures in images, by their names in Node.js. */
const architectures: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386', ppc64: 'ppc64le' };

/** The architecture of this machine, as images name it. */
export const ownArchitecture: string = architectures[process.arch] ?? process.arch;
