/** The error of an import of a package that is installed on this machine, but not in the image of a container. */

export type ImportError = Error & { readonly code: string };

const omittedPackageRemedy =
  'The image lacks it: move the package to dependencies, and let the Dockerfile install or copy node_modules';

export function omittedPackageError(name: string, importer: string, kind: 'import' | 'require'): ImportError {
  const head = kind === 'import' ? `package '${name}' imported` : `module '${name}' required`;
  const code = kind === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
  return Object.assign(new Error(`Cannot find ${head} from ${importer}\n${omittedPackageRemedy}`), { code });
}
