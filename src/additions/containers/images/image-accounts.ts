/**
 * Follows the commands of a Dockerfile that add and change users and groups. Models `adduser` and `addgroup` of Debian
 * and BusyBox, and `useradd`, `groupadd`, `usermod`, `groupmod` and `userdel` of shadow-utils.
 */
import type { Accounts, FileOwner, PodUser } from '../../../kubernetes/ports/image-facts.ts';
import { type Options, optionTable, readOptions } from '../../shell/interpreter/options.ts';
import { UsageError } from '../../shell/interpreter/tool.ts';
import { baseImageOf } from './base-images.ts';

type User = Accounts['users'][number];

export interface AccountChange {
  readonly accounts: Accounts;
  /** The user whose home folder is created. */
  readonly settled?: User;
}

export const rootOwner: FileOwner = { uid: 0, gid: 0 };

const noGroup = 65_534;
const adduserOptions = optionTable(
  'u,uid= gid= G,ingroup= h,home= g,gecos= c,comment= s,shell= k= S,system D,disabled-password disabled-login H,no-create-home group q,quiet',
);
const useraddOptions = optionTable(
  'u,uid= g,gid= G,groups= d,home-dir= home= c,comment= s,shell= k,skel= K,key= p,password= r,system m,create-home M,no-create-home U,user-group N,no-user-group l,no-log-init o,non-unique',
);
const usermodOptions = optionTable('u,uid= g,gid= G,groups= l,login= d,home= s,shell= a,append o,non-unique');
const groupOptions = optionTable('g,gid= n,new-name= S,system r f,force o,non-unique q,quiet');
const removalOptions = optionTable('r,remove remove-home f,force');

/** Each throws a `UsageError` for arguments that are not modelled. */
export const accountCommands: Readonly<Record<string, (accounts: Accounts, args: readonly string[]) => AccountChange>> =
  {
    adduser,
    useradd,
    usermod,
    addgroup,
    groupadd: (accounts, args) => addgroup(accounts, args, true),
    groupmod,
    userdel: removeUser,
    deluser: removeUser,
  };

/** Returns the number of a user, or undefined if there is no such name. */
export function uidOf({ users }: Accounts, name: string): number | undefined {
  return users.find((user) => user.name === name)?.uid ?? numberOf(name);
}

export function gidOf({ groups }: Accounts, name: string): number | undefined {
  return groups.find((group) => group.name === name)?.gid ?? numberOf(name);
}

/** Finds `USER[:GROUP]`. An empty string is root. Returns null if a name does not exist. */
export function ownerOf(accounts: Accounts, text: string): FileOwner | null {
  const [user = '', group = ''] = text.split(':');
  const uid = uidOf(accounts, user || '0');
  const gid = group === '' ? (accounts.users.find((each) => each.uid === uid)?.gid ?? 0) : gidOf(accounts, group);
  return uid === undefined || gid === undefined ? null : { uid, gid };
}

/** Adds the names of `USER[:GROUP]` that are missing, for an image whose accounts are not all known. */
export function withAccount(accounts: Accounts, text: string): Accounts {
  const [user = '', group = ''] = text.split(':');
  const added = user === '' || uidOf(accounts, user) !== undefined ? accounts : useradd(accounts, [user]).accounts;
  return group === '' || gidOf(added, group) !== undefined ? added : addgroup(added, [group]).accounts;
}

/** Finds `USER[:GROUP]` with its further groups. Returns null if the image is known to lack a name. */
export function userNamed(given: Accounts | undefined, text: string): PodUser | null {
  const known = given ?? { ...baseImageOf('node', '').accounts, isComplete: false };
  const accounts = known.isComplete ? known : withAccount(known, text);
  const owner = ownerOf(accounts, text);
  if (owner === null) return null;
  const name = text.includes(':') ? undefined : accounts.users.find(({ uid }) => uid === owner.uid)?.name;
  const groups = accounts.groups.filter(({ members }) => members.includes(name ?? '')).map(({ gid }) => gid);
  return { groups, accounts, ...owner };
}

export function homeOf({ uid, accounts }: PodUser): string {
  return accounts === undefined ? '/root' : (accounts.users.find((user) => user.uid === uid)?.home ?? '/');
}

function numberOf(text: string | undefined): number | undefined {
  return /^\d{1,10}$/.test(text ?? '') ? Number(text) : undefined;
}

/** System accounts count up from 100 with `adduser`, and down from 999 with `useradd`. */
function freeId(taken: readonly number[], isSystem: boolean, countsDown: boolean): number {
  const step = isSystem && countsDown ? -1 : 1;
  let id = isSystem ? (countsDown ? 999 : 100) : 1_000;
  while (taken.includes(id)) id += step;
  return id;
}

function nameIn({ operands }: Options): string {
  const [name] = operands;
  if (name === undefined || operands.length > 1) throw new UsageError('expected one name');
  return name;
}

function knownGid(accounts: Accounts, name: string): number {
  const gid = gidOf(accounts, name);
  if (gid === undefined) throw new UsageError(`there is no group ${name}`);
  return gid;
}

function withMember(accounts: Accounts, user: string, names: readonly string[]): Accounts {
  const gids = new Set(names.map((name) => gidOf(accounts, name)));
  const groups = accounts.groups.map((each) =>
    gids.has(each.gid) ? { ...each, members: [...each.members, user] } : each,
  );
  return { ...accounts, groups };
}

function addgroup(accounts: Accounts, args: readonly string[], countsDown = false): AccountChange {
  const options = readOptions(args, groupOptions);
  const [user = '', group] = options.operands;
  if (group !== undefined) return { accounts: withMember(accounts, user, [group]) };
  const name = nameIn(options);
  const taken = accounts.groups.map(({ gid }) => gid);
  const gid = numberOf(options.value('g')) ?? freeId(taken, options.has('S') || options.has('r'), countsDown);
  return { accounts: { ...accounts, groups: [...accounts.groups, { name, gid, members: [] }] } };
}

/** Without a `group`, the user gets one of the same name. */
function withUser(accounts: Accounts, own: Omit<User, 'gid'>, group: string | undefined): [Accounts, User] {
  const taken = accounts.groups.map(({ gid }) => gid);
  const fresh = taken.includes(own.uid) ? freeId(taken, own.uid < 1_000, own.uid > 500) : own.uid;
  const gid = group === undefined ? (gidOf(accounts, own.name) ?? fresh) : knownGid(accounts, group);
  const added = group === undefined && !taken.includes(gid) ? [{ name: own.name, gid, members: [] }] : [];
  const user = { gid, ...own };
  return [{ ...accounts, users: [...accounts.users, user], groups: [...accounts.groups, ...added] }, user];
}

function adduser(before: Accounts, args: readonly string[]): AccountChange {
  const options = readOptions(args, adduserOptions);
  const [member = '', joined] = options.operands;
  if (joined !== undefined) return { accounts: withMember(before, member, [joined]) };
  const name = nameIn(options);
  const taken = before.users.map(({ uid }) => uid);
  const uid = numberOf(options.value('u')) ?? freeId(taken, options.has('S'), false);
  const usual = options.has('S') && !options.has('group') ? String(gidOf(before, 'nogroup') ?? noGroup) : undefined;
  const home = options.value('h') ?? `/home/${name}`;
  const [accounts, user] = withUser(before, { name, uid, home }, options.value('G') ?? options.value('gid') ?? usual);
  return { accounts, ...(!options.has('H') && { settled: user }) };
}

function useradd(before: Accounts, args: readonly string[]): AccountChange {
  const options = readOptions(args, useraddOptions);
  const name = nameIn(options);
  const taken = before.users.map(({ uid }) => uid);
  const uid = numberOf(options.value('u')) ?? freeId(taken, options.has('r'), true);
  const home = options.value('d') ?? options.value('home') ?? `/home/${name}`;
  const [added, user] = withUser(
    before,
    { name, uid, home },
    options.value('g') ?? (options.has('N') ? '100' : undefined),
  );
  const accounts = withMember(added, name, options.value('G')?.split(',') ?? []);
  return { accounts, ...(options.has('m') && { settled: user }) };
}

function usermod(before: Accounts, args: readonly string[]): AccountChange {
  const options = readOptions(args, usermodOptions);
  const former = before.users.find(({ name }) => name === nameIn(options));
  if (former === undefined) throw new UsageError('there is no such user');
  const user = {
    name: options.value('l') ?? former.name,
    uid: numberOf(options.value('u')) ?? former.uid,
    gid: knownGid(before, options.value('g') ?? String(former.gid)),
    home: options.value('d') ?? former.home,
  };
  const changed = { ...before, users: before.users.map((each) => (each === former ? user : each)) };
  const accounts = withMember(changed, user.name, options.value('G')?.split(',') ?? []);
  return { accounts, ...(user.uid !== former.uid && { settled: user }) };
}

function groupmod(accounts: Accounts, args: readonly string[]): AccountChange {
  const options = readOptions(args, groupOptions);
  const former = knownGid(accounts, nameIn(options));
  const gid = numberOf(options.value('g')) ?? former;
  const groups = accounts.groups.map((each) =>
    each.gid === former ? { ...each, gid, name: options.value('n') ?? each.name } : each,
  );
  return {
    accounts: {
      ...accounts,
      groups,
      users: accounts.users.map((each) => (each.gid === former ? { ...each, gid } : each)),
    },
  };
}

function removeUser({ users, groups, isComplete }: Accounts, args: readonly string[]): AccountChange {
  const removed = nameIn(readOptions(args, removalOptions));
  const isKept = ({ name }: { readonly name: string }): boolean => name !== removed;
  return { accounts: { users: users.filter(isKept), groups: groups.filter(isKept), isComplete } };
}
