/**
 * Works out where an image has the programs that the built-in shell stands in for, such as `node` and `tini`, from its
 * base image and from what its Dockerfile installs.
 */
import type { ImagePrograms } from '../../../kubernetes/ports/image-facts.ts';
import { baseName, joinPath } from '../../shell/interpreter/paths.ts';
import { chainguardNode, redHatNode } from './base-images.ts';
import type { CopyStep, RunStep } from './build-plan.ts';
import { type DockerfileImage, hasUnknownParts } from './dockerfile-image.ts';
import { namesIn } from './omitted-files.ts';
import { isInstall, managerCommandOf, withoutVersion } from './package-installs.ts';
import { launcherNames, officialEntryPointPath } from './project-launch.ts';
import { commandsOfRun } from './run-commands.ts';

type Words = readonly string[];

const ofNode = ['node', 'nodejs', 'npm', 'npx', 'yarn'];
const shells = ['ash', 'bash', 'dash'];
/** Except on Alpine, `/bin` and `/sbin` are links to these folders of `/usr`. */
const merged = ['/usr/bin', '/bin'];
const mergedForRoot = ['/usr/sbin', '/sbin'];

const pathsOf = (folders: Words, names: Words): Words =>
  folders.flatMap((folder) => names.map((name) => `${folder}/${name}`));
const anywhere = (names: Words): Words => pathsOf(['*'], names);

const ofBases: readonly (readonly [image: RegExp, files: Words])[] = [
  [chainguardNode, pathsOf([...merged, ...mergedForRoot], [...ofNode, 'dumb-init'])],
  [/distroless\/nodejs/, anywhere(['node'])],
  [redHatNode, pathsOf(merged, ['node', 'npm', 'npx'])],
  [/(?:^|\/)node(?:[:@]|$)/, [...pathsOf(['/usr/local/bin'], ofNode), officialEntryPointPath]],
];

/** The packages of the distributions that have more than the program of their own name. */
const systemPackages: readonly (readonly [name: RegExp, programs: Words])[] = [
  [/^nodejs/, ['node', 'nodejs']],
  [/^(?:nodejs\d*-)?npm$/, ['node', 'nodejs', 'npm', 'npx']],
  [/^yarn$/, ['node', 'nodejs', 'yarn']],
  [/^tini$/, ['tini', 'tini-static']],
];

/** Returns null for an unknown base image, which can have any program. */
export function programsOf(image: DockerfileImage): ImagePrograms | null {
  const { base, steps, config, dialect, isKnown } = image;
  if (!isKnown) return null;
  const isAlpine = base.image.includes('alpine');
  const commands = steps.flatMap((step) => (step.type === 'run' ? commandsIn(step) : []));
  const packages = commands.flatMap(globalPackagesOf);
  const files = [
    ...(ofBases.find(([names]) => names.test(base.image))?.[1] ?? []),
    ...steps.flatMap((step) => (step.type === 'copy' ? copiedBy(step) : [])),
    ...commands.flatMap((words) => installedBy(words, base.image)),
    ...anywhere(packages.flatMap((name) => (name === 'npm' ? [] : name))),
  ];
  // Node.js that comes from an archive or another image can be in any folder.
  const hasNode = files.some((path) => baseName(path) === 'node');
  const isCopied = steps.some((step) => step.type === 'copy' && copiedBy(step).some((path) => path.endsWith('/node')));
  return {
    files: [...new Set([...files, ...anywhere(hasNode && !isCopied ? [] : ofNode)])],
    toolFolders: /distroless|busybox|^scratch$/.test(base.image) ? [...merged, '/busybox'] : merged,
    absent: [
      ...pathsOf(merged, dialect === 'busybox' ? ['dash'] : dialect === 'bash' ? ['ash', 'dash'] : ['ash']),
      ...(isAlpine ? [...pathsOf(['/usr/bin'], ['sh', 'ash', 'bash']), '/bin/env'] : []),
    ],
    packages,
    path: config.env.findLast(({ name }) => name === 'PATH')?.value ?? '',
    isComplete: !hasUnknownParts(image),
  };
}

/** Returns what `sh` is, also after a step such as `ln -sf /bin/bash /bin/sh`. */
export function dialectOf({ steps, dialect }: DockerfileImage): DockerfileImage['dialect'] {
  const commands = steps.flatMap((step) => (step.type === 'run' ? commandsIn(step) : []));
  const link = commands.findLast((words) => isPlacing(words) && /^(?:\/usr)?\/bin\/sh$/.test(words.at(-1) ?? ''));
  return baseName(link?.at(-2) ?? '') === 'bash' ? 'bash' : dialect;
}

/** A word that depends on the build, such as `pnpm@$(cat version)`, can be any name of its step. */
function commandsIn(step: RunStep): readonly Words[] {
  const given = step.script === null ? step.argv : [step.script.text];
  return commandsOfRun(step).map(({ words }) => {
    const [first, ...args] = words[0] === 'sudo' ? words.slice(1) : words;
    return [baseName(first ?? ''), ...args.flatMap((word) => word ?? namesIn(given))];
  });
}

function copiedBy({ from, sources, addresses, destination }: CopyStep): Words {
  const foreign = [...addresses, ...(from === null ? [] : sources)];
  return foreign.length === 0 ? [] : targetsOf(foreign, destination);
}

/** The destination can be a file or a folder. */
function targetsOf(sources: Words, destination: string): Words {
  return [joinPath(destination), ...sources.map((source) => joinPath(destination, baseName(source)))];
}

function isPlacing([name = '']: Words): boolean {
  return /^(?:cp|mv|ln|install)$/.test(name);
}

function installedBy(words: Words, image: string): Words {
  const [name = '', ...args] = words;
  const operands = args.filter((word) => !word.startsWith('-'));
  const target = operands.at(-1) ?? '';
  if (isPlacing(words) && target.startsWith('/')) return targetsOf(operands.slice(0, -1), target);
  if (name === 'corepack') return anywhere(['pnpm', 'yarn']);
  if (/^(?:apk|apt|apt-get|yum|dnf|microdnf)$/.test(name))
    return operands.some((word) => /^(?:add|install)$/.test(word))
      ? operands.flatMap((word) => filesOfPackage(baseName(word).replace(/[=<>~@:_].*/, ''), image))
      : [];
  if (!isPlacing(words) && !/^(?:curl|wget|tar|unzip|dpkg|rpm|pip3?|update-alternatives)$/.test(name)) return [];
  const isNamed = (program: string): boolean => new RegExp(`(?<![a-z])${program}(?![a-z]|_modules)`).test(args.join());
  const named = [...launcherNames, ...shells].filter(isNamed);
  return anywhere(named.includes('node') ? [...named, ...ofNode] : named);
}

function filesOfPackage(name: string, image: string): Words {
  const isAlpine = image.includes('alpine');
  const own = systemPackages.find(([names]) => names.test(name))?.[1] ?? [name];
  if (isAlpine) return pathsOf([/^(?:tini|su-exec)/.test(name) ? '/sbin' : name === 'bash' ? '/bin' : '/usr/bin'], own);
  // The packages of NodeSource and Red Hat bring npm.
  const programs = name.startsWith('nodejs') ? [...own, 'npm', 'npx'] : own;
  if (/wolfi|chainguard|cgr\.dev/.test(image)) return pathsOf([...merged, ...mergedForRoot], programs);
  return pathsOf(name === 'gosu' ? mergedForRoot : merged, programs);
}

function globalPackagesOf(words: Words): Words {
  const command = managerCommandOf(words);
  if (command === null || !(command.verb === 'link' || (command.isGlobal && isInstall(command)))) return [];
  const { operands } = command;
  return (operands.length === 0 ? ['.'] : operands).map((word) =>
    /^[./]|\.tgz$/.test(word) ? '.' : withoutVersion(word),
  );
}
