/**
 * Decides what a RUN instruction does to the files and accounts of an image, without executing it. The tables below are
 * all that is known. Any other command, and a known one with other arguments, may have done anything.
 */
import type { Accounts, FileEffect, FileOwner } from '../../../kubernetes/ports/image-facts.ts';
import { changedMode } from '../../shell/interpreter/modes.ts';
import { optionTable, readOptions } from '../../shell/interpreter/options.ts';
import { absoluteIn, baseName, folderName, joinPath } from '../../shell/interpreter/paths.ts';
import { UsageError } from '../../shell/interpreter/tool.ts';
import type { RunStep } from './build-plan.ts';
import { accountCommands, gidOf, ownerOf, rootOwner, uidOf } from './image-accounts.ts';
import { commandsOfRun, type ListedCommand } from './run-commands.ts';

export interface RunEffects {
  readonly effects: readonly FileEffect[];
  readonly accounts: Accounts;
}

interface Build {
  accounts: Accounts;
  folder: string | null;
  readonly owner: FileOwner;
}

type FileCommand = (args: readonly string[], build: Build) => readonly FileEffect[];

const namesOf = (text: string): readonly string[] => text.split(/\s+/);

/** These change nothing that belongs to a project. */
const harmless = namesOf(`apk apt apt-get apt-mark apt-key dpkg dpkg-reconfigure yum dnf microdnf rpm corepack
  update-ca-certificates update-alternatives locale-gen ldconfig fc-cache setcap gpg gpgconf sha256sum md5sum
  : true false set export unset exit echo printf cat ls pwd test [ which command id whoami getent uname date sleep
  grep head tail wc sort cut tr awk jq du df rmdir mktemp sync`);
/** These create files, and leave the owners and modes of others alone. */
const builders = namesOf(`npm npx yarn pnpm pnpx bun bunx node tsc tsx nest next nx turbo lerna vite webpack esbuild
  prisma node-gyp node-prune pip pip3 curl wget git openssl`);

/** A package manager installs into its working directory, unless an option names another place. */
const localInstall = /^(?:(?:npm|pnpm|yarn)(?: -\S+)* (?:ci|i|install)|yarn)(?: -\S+)*$/;
const otherPlace = /^(?:-[gvCh]|--(?:global|location|prefix|cwd|dir|modules-\w+|version|help|dry-run)\b)/;
const tidying = /^(?:npm|pnpm|yarn) (?:prune|cache|store|config)\b/;
/** `find` leaves the code of a service alone if it only prints, changes owners or modes, or removes these files. */
const harmlessFind =
  /^(?!.* -(?:delete|exec|ok))|^(?!.* -delete).* -exec ch(?:mod|own|grp) |^find \S+(?: -type f| -o| -i?name \*\.(?:map|md|d\.ts|js\.map))+(?<=\.\w+|\.\w+ -type f) -delete$/;

const mkdirOptions = optionTable('p,parents v,verbose m,mode=');
const installOptions = optionTable('d,directory v,verbose o,owner= g,group= m,mode=');
const changeOptions = optionTable('R,recursive v,verbose c,changes f,silent h,no-dereference');
const removeOptions = optionTable('r,recursive R f,force v,verbose');
const carriageReturns = /^s(.)(?:\\r|\r|\\x0[dD])\$?\1\1g?$/;

const fileCommands: Readonly<Record<string, FileCommand>> = {
  mkdir(args, build) {
    const options = readOptions(args, mkdirOptions);
    return options.operands.flatMap((path) => newFolder(pathIn(build, path), build.owner, options.value('m')));
  },
  install(args, build) {
    const options = readOptions(args, installOptions);
    if (!options.has('d')) throw new UsageError('only folders are modelled');
    const owner = changedOwner(build.accounts, [options.value('o') ?? '', ...options.values('g')].join(':'));
    return pathsIn(build, options.operands).flatMap((path) => [
      ...newFolder(path, build.owner, options.value('m')),
      { type: 'owner', path, isRecursive: false, owner },
    ]);
  },
  chown: (args, build) => changeOwners(args, build, ''),
  chgrp: (args, build) => changeOwners(args, build, ':'),
  chmod(args, build) {
    const options = readOptions(args, changeOptions);
    const [mode = '', ...paths] = options.operands;
    const change = { type: 'mode', isRecursive: options.has('R'), mode: checkedMode(mode) } as const;
    return pathsIn(build, paths).map((path) => ({ path, ...change }));
  },
  touch: (args, build) =>
    pathsIn(build, readOptions(args, optionTable('a m')).operands).map((path) => ({
      type: 'append',
      path,
      owner: build.owner,
      text: '',
    })),
  rm: (args, build) =>
    pathsIn(build, readOptions(args, removeOptions).operands).map((path) => ({ type: 'remove', path })),
  dos2unix: (args, build) => pathsIn(build, withoutOptions(args)).map((path) => ({ type: 'lineEnds', path })),
  sed(args, build) {
    if (!args.some((word) => /^(?:-[a-zA-Z]*i|--in-place)/.test(word))) return [];
    const scripts = args.filter((_, index) => args[index - 1] === '-e');
    const operands = withoutOptions(args);
    const isHarmless = (scripts.length > 0 ? scripts : operands.slice(0, 1)).every((each) =>
      carriageReturns.test(each),
    );
    return pathsIn(build, operands.slice(Math.max(1, scripts.length))).map((path) =>
      isHarmless ? { type: 'lineEnds', path } : { type: 'write', path, owner: build.owner, text: null },
    );
  },
  cp: placeFiles,
  mv: placeFiles,
  ln: placeFiles,
};

/** With `scriptsChangeFiles`, a script of a package can call `chmod` or the like. */
export function effectsOfRun(step: RunStep, accounts: Accounts, scriptsChangeFiles: boolean): RunEffects {
  const owner = ownerOf(accounts, step.user) ?? rootOwner;
  const build: Build = { accounts, owner, folder: step.workingDirectory || '/' };
  const home = accounts.users.find(({ uid }) => uid === owner.uid)?.home ?? '/';
  const outer: Build['folder'][] = [];
  const effects = commandsOfRun(step, home).flatMap((command): readonly FileEffect[] => {
    if (command.scope === 'enter') outer.push(build.folder);
    if (command.scope === 'leave') build.folder = outer.pop() ?? null;
    try {
      return [...effectsOf(command, build, scriptsChangeFiles), ...outputsOf(command, build)];
    } catch (error) {
      if (error instanceof UsageError) return [{ type: 'unknown', path: '/', owner, edits: mayEdit(command) }];
      throw error;
    }
  });
  return { effects, accounts: build.accounts };
}

/** Returns whether a command whose effect is not known may change code, and not only owners and modes. */
function mayEdit({ words }: ListedCommand): boolean {
  const name = baseName(words[0] ?? '');
  if (name === 'find') return !harmlessFind.test(words.join(' '));
  const isListed = [...harmless, ...builders, ...Object.keys({ ...fileCommands, ...accountCommands })].includes(name);
  return words.length > 0 && (name === 'sed' || !isListed);
}

/** Weakens the effects of a command that the build may skip. */
function inBranch(effects: readonly FileEffect[], owner: FileOwner): readonly FileEffect[] {
  const edits = effects.flatMap((effect): FileEffect | readonly FileEffect[] => {
    if (effect.type === 'remove') return { type: 'unknown', path: effect.path, owner, edits: true };
    return effect.type === 'place' || effect.type === 'write' ? effect : [];
  });
  return [...edits, { type: 'unknown', path: '/', owner }];
}

/** Throws a `UsageError` for a command that is not modelled. */
function effectsOf(
  { words, isCertain, mayBeSkipped }: ListedCommand,
  build: Build,
  scriptsChangeFiles: boolean,
): readonly FileEffect[] {
  const [first, ...rest] = words;
  const name = baseName(first ?? '');
  const args = rest.filter((word) => word !== null);
  const isKnown = isCertain && args.length === rest.length;
  const text = [name, ...args].join(' ');
  if (first === undefined || harmless.includes(name) || tidying.test(text)) return [];
  if (name === 'cd') {
    const [path = '-'] = args;
    const isFollowed = isKnown && path !== '-' && (build.folder !== null || path.startsWith('/'));
    build.folder = isFollowed ? pathIn(build, path) : null;
    return [];
  }
  if (builders.includes(name) || first?.includes('node_modules/.bin/')) {
    const path = build.folder ?? '/';
    const runsScripts = scriptsChangeFiles && /^(?:npm|yarn|pnpm|bun)$/.test(name);
    const isLocal = build.folder !== null && !args.some((word) => otherPlace.test(word));
    const installs = isKnown && isLocal && localInstall.test(text);
    const own = { path, owner: build.owner };
    return [runsScripts ? { type: 'unknown', ...own } : { type: 'build', installs, ...own }];
  }
  if (args.length === rest.length && Object.hasOwn(fileCommands, name)) {
    const effects = fileCommands[name]?.(args, build) ?? [];
    return isCertain && !(mayBeSkipped && name === 'rm') ? effects : inBranch(effects, build.owner);
  }
  // A Dockerfile tests whether an account exists only to add it otherwise.
  const change = args.length === rest.length && Object.hasOwn(accountCommands, name) && accountCommands[name];
  if (!change) throw new UsageError('the command is not modelled');
  const { accounts, settled } = change(build.accounts, args);
  build.accounts = accounts;
  if (settled === undefined) return [];
  const { home: path, uid, gid } = settled;
  return [
    { type: 'folder', path: folderName(path), owner: rootOwner },
    { type: 'folder', path, owner: { uid, gid } },
    { type: 'owner', path, isRecursive: name === 'usermod', owner: { uid, gid } },
  ];
}

function outputsOf(command: ListedCommand, build: Build): readonly FileEffect[] {
  return command.outputs.flatMap(({ path, appends, isStandard }) => {
    if (path === null) throw new UsageError('the file is not known');
    const text = isStandard && command.isCertain ? printedBy(command) : null;
    const type = appends ? 'append' : 'write';
    return path.startsWith('/dev/') ? [] : { type, path: pathIn(build, path), owner: build.owner, text };
  });
}

/** Shells differ in what `echo` does with a backslash. */
function printedBy({ words: [name, ...args], input }: ListedCommand): string | null {
  const [first = ''] = args;
  if (first === null || args.includes(null)) return null;
  if (name === 'cat') return args.length === 0 ? input : null;
  if (name === 'echo') return first.startsWith('-') || args.join('').includes('\\') ? null : `${args.join(' ')}\n`;
  if (name !== 'printf') return null;
  if (first === '%s\\n') return `${args.slice(1).join('\n')}\n`;
  return args.length > 1 || /%|\\(?!n)/.test(first) ? null : first.replaceAll('\\n', '\n');
}

function pathIn({ folder }: Build, path: string): string {
  const absolute = absoluteIn(folder, path);
  if (absolute === null) throw new UsageError('the working directory is not known');
  return absolute;
}

function pathsIn(build: Build, paths: readonly string[]): readonly string[] {
  return paths.map((path) => pathIn(build, path));
}

function withoutOptions(args: readonly string[]): readonly string[] {
  return args.filter((word) => !word.startsWith('-'));
}

function newFolder(path: string, owner: FileOwner, mode: string | undefined): readonly FileEffect[] {
  const made = { type: 'folder', path, owner } as const;
  return mode === undefined ? [made] : [made, { type: 'mode', path, isRecursive: false, mode: checkedMode(mode) }];
}

function checkedMode(mode: string): string {
  changedMode(mode, 0, false);
  return mode;
}

function changeOwners(args: readonly string[], build: Build, prefix: string): readonly FileEffect[] {
  const options = readOptions(args, changeOptions);
  const [names = '', ...paths] = options.operands;
  const owner = changedOwner(build.accounts, prefix + names);
  return pathsIn(build, paths).map((path) => ({ type: 'owner', path, isRecursive: options.has('R'), owner }));
}

/** Reads `USER`, `USER:GROUP`, `:GROUP`, or `USER:` for the group of that user. */
function changedOwner(accounts: Accounts, text: string): Partial<FileOwner> {
  const [user = '', group] = text.split(/[:.]/);
  const uid = user === '' ? null : uidOf(accounts, user);
  const gid = group ? gidOf(accounts, group) : group === '' && user !== '' ? ownerOf(accounts, user)?.gid : null;
  if (uid === undefined || gid === undefined) throw new UsageError('the account is not known');
  return { ...(uid !== null && { uid }), ...(gid !== null && { gid }) };
}

function placeFiles(args: readonly string[], build: Build): readonly FileEffect[] {
  if (args.some((word) => /^(?:-[a-zA-Z]*t|--target)/.test(word))) throw new UsageError('the option is not modelled');
  const paths = pathsIn(build, withoutOptions(args));
  const target = paths.at(-1) ?? '/';
  const isFolder = paths.length > 2 || /(?:^|\/)\.{0,2}$/.test(withoutOptions(args).at(-1) ?? '');
  const inside = paths.slice(0, -1).map((source) => joinPath(target, baseName(source)));
  return (isFolder ? inside : [target]).map((path) => ({ type: 'place', path, owner: build.owner }));
}
