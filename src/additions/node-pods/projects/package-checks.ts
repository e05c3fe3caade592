/**
 * Finds the npm packages of an image's project that would keep its container from working: those that are not
 * installed, and in simulation those with native add-ons or child processes. Each message says what to do.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { foldersAround } from '../../../platform/nodejs/project-paths.ts';
import { pureAddOns } from '../modules/add-ons.ts';
import { manifestIn, readIfFile } from './project-view.ts';

/** The bins of these do their work in child processes. */
const spawners =
  /.*[/\\]node_modules[/\\](nodemon|pm2|forever|concurrently|npm-run-all2?|ts-node-dev|dotenv-cli|env-cmd|prisma|turbo|nx|lerna|@nestjs[/\\]cli|@babel[/\\]node)[/\\]/;
const addOnHelpers =
  /^(?:node-gyp-build.*|node-addon-api|nan|bindings|prebuild-install|@mapbox\/node-pre-gyp)$|linux-x64/;
const ofThreads = 'or leave out the option simulated';

export function installProblems(folder: string): readonly string[] {
  const missing = dependenciesOf(folder).filter((name) => installed(name, folder) === undefined);
  const names = [...missing.slice(0, 3), ...(missing.length > 3 ? [`${missing.length - 3} more`] : [])];
  return missing.length === 0
    ? []
    : [`its packages are not installed (${names.join(', ')}): install them in ${folder}`];
}

/** Only the project's direct dependencies count, because in indirect ones an add-on is mostly optional. */
export function addOnProblems(folder: string): readonly string[] {
  return dependenciesOf(folder)
    .filter((name) => !pureAddOns.some((pure) => pure === name) && hasAddOn(name, folder))
    .map(
      (name) =>
        `the package ${name} has a native add-on, which a pod in simulation cannot call: if the test reaches it, install one in JavaScript under its name (npm install ${name}@npm:OTHER), ${ofThreads}`,
    );
}

export function spawnerProblem(module: string): string | null {
  const [, name] = spawners.exec(module) ?? [];
  if (name === undefined) return null;
  return `${name} starts child processes, which a pod in simulation cannot: set a command that does without it, ${ofThreads}`;
}

function dependenciesOf(folder: string): readonly string[] {
  return Object.keys(manifestIn(folder, readIfFile)?.dependencies ?? {});
}

/** Returns the folder of the package that a file in `folder` gets by a name. */
export function installed(name: string, folder: string): string | undefined {
  return foldersAround(folder)
    .map((each) => join(each, 'node_modules', name))
    .find((path) => existsSync(path));
}

function hasAddOn(name: string, project: string): boolean {
  const folder = installed(name, project);
  if (folder === undefined) return false;
  // Prisma generates its engine beside its package.
  const files = name === '@prisma/client' ? join(folder, '../../.prisma/client') : folder;
  const { dependencies, optionalDependencies } = manifestIn(folder, readIfFile) ?? {};
  return (
    Object.keys({ ...dependencies, ...optionalDependencies }).some((each) => addOnHelpers.test(each)) ||
    (existsSync(files) && readdirSync(files).some((file) => /^binding\.gyp$|\.node$/.test(file)))
  );
}
