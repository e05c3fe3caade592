/**
 * Decides which files of a local project the image of that project would lack: those that `.dockerignore` excludes or
 * that no COPY brings in, unless a RUN can have made them. This is for the runtime `worker`, which runs a project
 * without building its image. Paths begin with a slash, which stands for the build context.
 */
import type { Omissions } from '../../../kubernetes/ports/container-thread.ts';
import { baseName, folderName } from '../../shell/interpreter/paths.ts';
import type { BuildStep } from './build-plan.ts';
import { ignoreRules } from './dockerignore.ts';
import { isWithin } from './image-entries.ts';
import { commandsOfRun } from './run-commands.ts';

/** These commands add no file to a project, apart from packages and what they name. */
const inertCommand =
  /^(?:apk|apt|apt-get|yum|(?:micro)?dnf|add(?:user|group)|(?:user|group)(?:add|mod)|ch(?:own|mod|grp)|mkdir|rm|set)(?: |$)|^(?:corepack (?:enable|prepare)|(?:npm|pnpm|yarn) (?:ci|i|install|prune|cache|config))(?: |$)|^yarn(?: +-\S+)*$/;
const installHook = /"(?:(?:pre|post)?(?:install|prepare)|prepublish)"\s*:/;
/** Node.js reads a package.json from the machine, and all packages count as installed. */
const alwaysThere = /\/(?:node_modules(?:\/|$)|package\.json$)/;
const envFile = /^\.env(?:$|\.)|\.env$/;

/** Returns whether the commands of RUN steps can make files that they do not name. `manifests` are of the packages. */
export function canBuild(steps: readonly BuildStep[], manifests: readonly string[]): boolean {
  const commands = steps
    .flatMap((step) => (step.type === 'run' ? commandsOfRun(step) : []))
    .map(({ words }) => words.map((word) => word ?? '?').join(' '));
  const hasHook = manifests.some((text) => installHook.test(text));
  const isInert = (command: string): boolean =>
    command === '' || (inertCommand.test(command) && !(hasHook && /^(?:npm|pnpm|yarn)\b/.test(command)));
  return !commands.every(isInert);
}

/** Returns the names of the files and programs that instructions mention. */
export function namesIn(texts: readonly string[]): readonly string[] {
  return [...new Set(texts.flatMap((text) => text.match(/[\w.-]+/g) ?? []))];
}

/** Returns a test for one entry of the project. What is in an omitted folder is omitted, too. */
export function omissionTest(omissions: Omissions): (source: string, isFolder: () => boolean) => boolean {
  const { copied, named, lastStageBuilds, someStageBuilds } = omissions;
  const rules = ignoreRules(omissions.dockerignore);
  const isIgnored = (source: string): boolean => source !== '/' && rules.isIgnored(source.slice(1));
  const isCopied = (source: string): boolean => copied.some((each) => isWithin(source, each) || isWithin(each, source));
  return (source, isFolder) => {
    if (alwaysThere.test(source) || named.includes(baseName(source))) return false;
    const folder = folderName(source);
    // A build leaves no file of variables among its sources.
    const isLocal = envFile.test(baseName(source)) && isCopied(folder) && !isIgnored(folder);
    if (!isCopied(source) && (isLocal || !lastStageBuilds)) return true;
    return isIgnored(source) && (isLocal || !someStageBuilds) && !(rules.hasExceptions && isFolder());
  };
}
