/**
 * The errors of a container that runs a real server, such as PostgreSQL or Redis. Their messages are for users, and end
 * up in the container's log.
 */

export class ServerError extends Error {
  override readonly name: string = 'ServerError';
}

/** The server cannot run on this machine, whatever the manifest says. */
export class ServerUnavailableError extends ServerError {
  override readonly name = 'ServerUnavailableError';

  constructor(image: string, reason: string, remedy: string) {
    super(`the image ${image} ${reason}: ${remedy}`);
  }
}

/** Virtual time stands still while a server computes, so no timeout could end its work. */
export class EndlessWorkError extends ServerError {
  override readonly name = 'EndlessWorkError';
}
