/** Parses an `/etc/hosts` file (see hosts(5)) for forward and reverse lookups of hostnames without DNS. */

export class HostsFile {
  readonly #addresses = new Map<string, string[]>();
  readonly #names = new Map<string, string[]>();

  constructor(text: string) {
    for (const line of text.split('\n')) {
      const [address = '', ...names] = (line.split('#')[0] ?? '').split(/\s+/).filter((word) => word !== '');
      for (const name of names) {
        add(this.#addresses, name.toLowerCase(), address);
        add(this.#names, address, name);
      }
    }
  }

  /** Returns the addresses of a name in the order of the file. Names are not case-sensitive. */
  addressesOf(name: string): readonly string[] {
    return this.#addresses.get(name.toLowerCase()) ?? [];
  }

  namesOf(address: string): readonly string[] {
    return this.#names.get(address) ?? [];
  }
}

function add(map: Map<string, string[]>, key: string, value: string): void {
  const known = map.get(key);
  if (known === undefined) map.set(key, [value]);
  else if (!known.includes(value)) known.push(value);
}
