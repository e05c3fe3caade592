/** Carries the traffic between the members of a real etcd, so that one of them can be cut off without privileges. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

export class PeerNetwork {
  readonly #servers: Server[] = [];
  /** The URLs of the members at the ends of each connection, as far as they are known. */
  readonly #ends = new Map<Socket, Set<string>>();
  #cutUrl = '';

  /** Resolves with the URL at which the others reach the member that listens at `port`. */
  async add(port: number): Promise<string> {
    const server = createServer({ noDelay: true }, (caller) => {
      const member = connect({ port, host: '127.0.0.1', noDelay: true });
      const ends = new Set([url]);
      caller.on('data', (bytes) => {
        const sender = ends.size === 1 ? /^x-peerurls: (\S+)/im.exec(bytes.toString('latin1'))?.[1] : undefined;
        if (sender !== undefined) ends.add(sender);
      });
      this.#carry(caller, member, ends);
      this.#carry(member, caller, ends);
    });
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return url;
  }

  /** Drops all bytes from and to a member. Its connections stay open. */
  cut(url: string): void {
    this.#cutUrl = url;
  }

  heal(): void {
    for (const [socket, ends] of this.#ends) if (ends.has(this.#cutUrl)) socket.destroy();
    this.#cutUrl = '';
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }

  #carry(from: Socket, to: Socket, ends: Set<string>): void {
    this.#ends.set(from, ends);
    from.on('data', (bytes) => {
      if (!ends.has(this.#cutUrl)) to.write(bytes);
    });
    from.on('error', () => to.destroy());
    from.on('close', () => {
      this.#ends.delete(from);
      to.end();
    });
  }
}
