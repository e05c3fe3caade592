/**
 * A table in shared memory that maps the ports of pods to real ports. When the machine cannot give a pod the port that
 * it asks for, a free port stands in for it (nodejs/sockets/port-mapping.ts). The table also has the listeners of
 * `worker` pods, whose programs run on worker threads. All threads of a cluster share the memory of the table, so a
 * port can be reached as soon as a program listens at it.
 */

export type Protocol = 'tcp' | 'udp';

/** An IPv4 address and a port, as programs in pods see them. */
export interface PodPort {
  readonly host: string;
  readonly port: number;
}

/** The ids of the thread that has a socket, and of the thread that has started this one. */
export interface PortOwner {
  readonly thread: number;
  readonly parent: number;
}

/** A socket of a `worker` pod. Only one at a loopback address can have another port on the machine. */
export interface Listener {
  readonly scope: 'everywhere' | 'address' | 'loopback';
  readonly port: number;
  readonly machinePort: number;
}

/** Ports of all pods of a cluster. Each is an open file of this process. */
const mappedPortsMax = 16_384;

/** `machine` marks a pod whose programs use the ports of the machine. `dialer` stands for all fake pods. */
const kinds = {
  tcp: 1,
  udp: 2,
  machine: 3,
  dialer: 4,
  private: 5,
  namespace: 6,
  'tcp everywhere': 7,
  'tcp address': 8,
  'tcp loopback': 9,
  'udp everywhere': 10,
  'udp address': 11,
  'udp loopback': 12,
  parent: 13,
} as const;
/** The 32-bit cells of an entry. `key` has the kind and the port of the pod, and is 0 while the entry is not valid. */
const cells = { thread: 0, parent: 1, address: 2, machinePort: 3, key: 4 } as const;
const entryCells = 5;
const anyHost = '0.0.0.0';

export class PortTable {
  readonly memory: SharedArrayBuffer;
  /** The first cell has the number of entries that were ever used. An entry is free if its `thread` is 0. */
  readonly #cells: Uint32Array;

  constructor(memory = new SharedArrayBuffer(4 * (1 + mappedPortsMax * entryCells))) {
    this.memory = memory;
    this.#cells = new Uint32Array(memory);
  }

  /** Records the port of a socket. Returns the function that removes it, or the code of an error. */
  add(
    protocol: Protocol,
    pod: PodPort,
    machinePort: number,
    owner: PortOwner,
  ): (() => void) | 'EADDRINUSE' | 'ENOBUFS' {
    const key = keyOf(protocol, pod.port);
    const entry = this.#claim(key, pod.host, machinePort, owner);
    if (entry === null) return 'ENOBUFS';
    // Another thread may be doing the same. Each checks for a duplicate after it has written, so at least one sees the
    // other.
    if (this.#find(key, pod.host, entry) === null) return () => this.#free(entry);
    this.#free(entry);
    return 'EADDRINUSE';
  }

  /** Records a listener of the pod with the address `host`. Returns the function that removes it. */
  addListener(protocol: Protocol, host: string, { scope, port, machinePort }: Listener, owner: PortOwner): () => void {
    return this.#record(keyOf(`${protocol} ${scope}`, port), host, machinePort, owner);
  }

  /** Returns the `machinePort` of a listener of a pod, or null if it has none at that port. */
  listenerAt(protocol: Protocol, scope: Listener['scope'], { host, port }: PodPort): number | null {
    const entry = this.#find(keyOf(`${protocol} ${scope}`, port), host);
    return entry === null ? null : this.#read(entry, 'machinePort');
  }

  /** Returns the loopback port of a pod for which a port of the machine stands, or null. */
  loopbackPortOf(protocol: Protocol, host: string, machinePort: number): number | null {
    return this.podPortOf(`${protocol} loopback`, machinePort, host)?.port ?? null;
  }

  /** Records that the programs of a pod listen at the ports of the machine. Returns the function that undoes it. */
  share(host: string, owner: PortOwner): () => void {
    return this.#record(keyOf('machine', 0), host, 0, owner);
  }

  /** Records the port at which fake pods are reached. Returns the function that removes it. */
  setDialer(machinePort: number, owner: PortOwner): () => void {
    return this.#record(keyOf('dialer', 0), anyHost, machinePort, owner);
  }

  dialerPort(): number | null {
    const entry = this.#find(keyOf('dialer', 0), anyHost);
    return entry === null ? null : this.#read(entry, 'machinePort');
  }

  /** Records that only the cluster's user may connect to a TCP port. */
  setPrivate({ host, port }: PodPort, owner: PortOwner): void {
    this.#record(keyOf('private', port), host, 0, owner);
  }

  isPrivate({ host, port }: PodPort): boolean {
    return this.#find(keyOf('private', port), host) !== null;
  }

  /** Records that an address is routed to the network namespace of a pod. Returns the function that undoes it. */
  addNamespace(host: string, owner: PortOwner): () => void {
    return this.#record(keyOf('namespace', 0), host, 0, owner);
  }

  hasNamespace(host: string): boolean {
    return this.#find(keyOf('namespace', 0), host) !== null;
  }

  /** Returns the port of the machine for a port of a pod, or null if no program has it. */
  machinePortOf(protocol: Protocol, { host, port }: PodPort): number | null {
    const entry = this.#find(keyOf(protocol, port), host);
    if (entry !== null) return this.#read(entry, 'machinePort');
    return this.#find(keyOf('machine', 0), host) === null ? null : port;
  }

  /** Returns the pod and the port for which a port of the machine stands, or null. `host` selects one pod. */
  podPortOf(kind: Protocol | `${Protocol} loopback`, machinePort: number, host: string | null = null): PodPort | null {
    for (let entry = this.#used() - 1; entry >= 0; entry -= 1) {
      const key = this.#read(entry, 'key');
      if (key >>> 16 !== kinds[kind] || this.#read(entry, 'machinePort') !== machinePort) continue;
      const address = this.#read(entry, 'address');
      if (host !== null && address !== numberOf(host)) continue;
      return { host: [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.'), port: key & 0xffff };
    }
    return null;
  }

  /** Records a thread that starts others, so that their entries end with its own parent. */
  addParent(owner: PortOwner): void {
    this.#record(keyOf('parent', 0), anyHost, 0, owner);
  }

  /** Removes the entries of a thread that has ended, and those of the threads that it has started. */
  forgetThread(thread: number): void {
    for (let entry = this.#used() - 1; entry >= 0; entry -= 1) {
      const owner = this.#read(entry, 'thread') - 1;
      if (owner !== thread && this.#read(entry, 'parent') !== thread + 1) continue;
      this.#free(entry);
      if (owner !== thread && owner !== -1) this.forgetThread(owner);
    }
  }

  #record(key: number, host: string, machinePort: number, owner: PortOwner): () => void {
    const entry = this.#claim(key, host, machinePort, owner);
    if (entry === null) throw new Error(`the pods of this cluster have more than ${mappedPortsMax} ports`);
    return () => this.#free(entry);
  }

  #claim(key: number, host: string, machinePort: number, { thread, parent }: PortOwner): number | null {
    for (let entry = 0; entry < mappedPortsMax; entry += 1) {
      if (Atomics.compareExchange(this.#cells, cellOf(entry, 'thread'), 0, thread + 1) !== 0) continue;
      for (let used = this.#used(); used <= entry; used = this.#used()) {
        Atomics.compareExchange(this.#cells, 0, used, entry + 1);
      }
      this.#write(entry, 'parent', parent + 1);
      this.#write(entry, 'address', numberOf(host));
      this.#write(entry, 'machinePort', machinePort);
      this.#write(entry, 'key', key);
      return entry;
    }
    return null;
  }

  #find(key: number, host: string, except = -1): number | null {
    const address = numberOf(host);
    for (let entry = this.#used() - 1; entry >= 0; entry -= 1) {
      if (entry !== except && this.#read(entry, 'key') === key && this.#read(entry, 'address') === address)
        return entry;
    }
    return null;
  }

  #free(entry: number): void {
    for (const cell of ['key', 'parent', 'thread'] as const) this.#write(entry, cell, 0);
  }

  #used(): number {
    return Atomics.load(this.#cells, 0);
  }

  #read(entry: number, cell: keyof typeof cells): number {
    return Atomics.load(this.#cells, cellOf(entry, cell));
  }

  #write(entry: number, cell: keyof typeof cells, value: number): void {
    Atomics.store(this.#cells, cellOf(entry, cell), value);
  }
}

function cellOf(entry: number, cell: keyof typeof cells): number {
  return 1 + entry * entryCells + cells[cell];
}

function keyOf(kind: keyof typeof kinds, port: number): number {
  return (kinds[kind] << 16) | port;
}

function numberOf(host: string): number {
  return host.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
}
