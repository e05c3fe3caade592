/** A volume with processes that make calls in virtual time, for transcripts and properties. */
import { must } from '../../../../../src/base/assert.ts';
import { utf8 } from '../../../../../src/base/bytes.ts';
import { Random } from '../../../../../src/base/random.ts';
import type { FileInode, FolderInode, Inode } from '../../../../../src/runtime/sim/disk/inode.ts';
import { drawSurvivors, type Loss } from '../../../../../src/runtime/sim/disk/power-failure.ts';
import { SystemCalls } from '../../../../../src/runtime/sim/disk/system-calls.ts';
import { Volume } from '../../../../../src/runtime/sim/disk/volume.ts';

export class Bench {
  nowMs = 0;
  readonly volume = new Volume({ device: 1, medium: 'disk', nowMs: () => this.nowMs, createdAtMs: 0 });
  /** What the processes have sent. */
  readonly said: string[] = [];
  readonly #random: Random;
  readonly #inProgress = new WeakMap();
  readonly #processes = new Map<string, SystemCalls>();
  #events: { readonly atMs: number; readonly run: () => void }[] = [];
  #condition = { slowerByMs: 0, isFull: false, failure: 0 };

  constructor(seed: number) {
    this.#random = new Random(seed);
  }

  /**
   * Makes a call without waiting for it, and returns what is unusual about its result. It can begin with `async`, or
   * with `@b` for another process on the machine `a`, or `@b/b` for one on the machine `b`.
   */
  call(line: string): string {
    const [, process = 'a', machine = 'a', isAsync, rest = ''] =
      /^(?:@(\w+)(?:\/(\w+))? )?(async )?(.*)/.exec(line) ?? [];
    const calls = this.#processOf(process, machine);
    return calls.runOn(
      isAsync ? calls.newThread() : calls.mainThread,
      () => this.#perform(calls, rest.split(' ')) ?? '',
    );
  }

  /** Lets at most this many events happen. Returns false if there were fewer. */
  advance(count = Infinity): boolean {
    for (let done = 0; done < count; done += 1) {
      const event = this.#events.shift();
      if (event === undefined) return false;
      this.nowMs = Math.max(this.nowMs, event.atMs);
      event.run();
    }
    return true;
  }

  kill(): void {
    this.#processes.get('a')?.kill();
  }

  losePower(): readonly Loss[] {
    for (const calls of this.#processes.values()) calls.kill();
    return this.volume.losePower('a', (unsynced) => drawSurvivors(unsynced, this.#random));
  }

  /** Returns all inodes by their paths. */
  tree(folder = this.volume.root, parent = ''): readonly (readonly [string, Inode])[] {
    return [...folder.children.keys()].sort().flatMap((name) => {
      const inode = must(folder.children.get(name), 'a listed name');
      return [
        [parent + name, inode] as const,
        ...(inode.type === 'folder' ? this.tree(inode, `${parent}${name}/`) : []),
      ];
    });
  }

  /** Shows a zero as `_`, and a long run as `a*512`. */
  describe(): string {
    const entries = this.tree().map(([path, inode]) => {
      if (inode.type !== 'file') return `${path}/`;
      const text = Buffer.from(inode.bytes.subarray(0, inode.size)).toString().replaceAll('\0', '_');
      const short = text.replace(/(.)\1{7,}/g, (run, letter) => `,${letter}*${run.length},`).replace(/,,/g, ',');
      return `${path}="${short.replace(/^,|,$/g, '')}"${inode.mode === 0o644 ? '' : ` mode ${inode.mode.toString(8)}`}`;
    });
    return [...entries, ...this.said.map((word) => `said ${word}`)].join(' ') || '(empty)';
  }

  #perform(calls: SystemCalls, [command, path = '', ...args]: readonly string[]): string | void {
    const { volume } = this;
    if (command === 'say') return calls.mainThread.afterCalls(() => this.said.push(path));
    if (command === 'unmount') return volume.flush('a');
    if (command === 'wait') return void (this.nowMs += Number(path) * 1_000);
    if (command === 'disk')
      return void (this.#condition = { slowerByMs: 0, isFull: path === 'full', failure: Number(path === 'failing') });
    const { folder, name, node } = this.#locate(calls, path);
    const target = { volume, path, node: node as FileInode };
    switch (command) {
      case 'create':
      case 'mkdir': {
        const created = command === 'create' ? folder.device.newFile(0) : folder.device.newFolder(0);
        return calls.link(volume, { type: 'create', path }, [[folder, name, created]]);
      }
      case 'unlink':
        return calls.link(volume, { type: 'delete', path }, [[folder, name, undefined]]);
      case 'link':
      case 'rename': {
        const to = this.#locate(calls, args[0] ?? '');
        const added = [to.folder, to.name, node] as const;
        if (command === 'link') return calls.link(volume, { type: 'create', path: args[0] ?? '' }, [added]);
        return calls.link(volume, { type: 'rename', path: `${path} to ${args[0]}` }, [
          [folder, name, undefined],
          added,
        ]);
      }
      case 'write': {
        const [at, data = '', flag] = args;
        const bytes = utf8(data.replace(/(.)\*(\d+),?/g, (_, letter, count) => letter.repeat(count)));
        const change = calls.write(target, at === 'end' ? target.node.size : Number(at), bytes);
        if (change === null) return 'ENOSPC';
        if (flag === 'O_SYNC') calls.sync(target, { only: change });
        return change.bytes?.length === bytes.length ? '' : `short: ${change.bytes?.length} bytes`;
      }
      case 'truncate':
        return calls.truncate(target, Number(args[0]));
      case 'chmod':
        return calls.setAttributes(target, { mode: Number.parseInt(args[0] ?? '', 8) });
      case 'fsync':
      case 'fdatasync': {
        const failures = volume.failedSyncsOf(target.node);
        calls.sync(target, { isDataOnly: command === 'fdatasync' });
        return volume.failedSyncsOf(target.node) > failures ? 'EIO' : '';
      }
      case 'close':
        return volume.endRewrite(target.node);
      case 'stat':
        return '';
      default:
        throw new Error(`unknown command ${command}`);
    }
  }

  #locate(calls: SystemCalls, path: string): { folder: FolderInode; name: string; node: Inode | undefined } {
    let found = { folder: this.volume.root, name: '', node: this.volume.root as Inode | undefined };
    calls.observe(this.volume, this.volume.root);
    for (const name of path.split('/').filter((part) => part !== '.')) {
      const folder = found.node as FolderInode;
      found = { folder, name, node: folder.children.get(name) };
      if (found.node !== undefined) calls.observe(this.volume, found.node);
    }
    return found;
  }

  #processOf(owner: string, machine: string): SystemCalls {
    const schedule = (delayMs: number, run: () => void): void => {
      this.#events = [...this.#events, { atMs: this.nowMs + delayMs, run }].sort((one, other) => one.atMs - other.atMs);
    };
    const calls =
      this.#processes.get(owner) ??
      new SystemCalls({
        machine,
        owner,
        random: this.#random,
        inProgress: this.#inProgress,
        wallMs: () => this.nowMs,
        condition: () => this.#condition,
        schedule,
        defer: (run) => schedule(0, run),
        traceCall: () => 0,
        interrupted: () => {},
      });
    this.#processes.set(owner, calls);
    return calls;
  }
}
