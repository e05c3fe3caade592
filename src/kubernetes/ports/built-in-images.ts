/**
 * The names of the container images whose programs are built into `worker`, the container runtime that runs each
 * container on a worker thread. A node recognizes these images by their names, and the thread of a container starts the
 * matching program.
 */

/** Images with useful tools for tests. */
export const ownImages = ['web', 'echo', 'shell', 'load', 'kv', 'agnhost', 'nginx', 'httpd', 'redis'] as const;

/** Commands of agnhost that used to be separate images. */
export const singleCommands = [
  'entrypoint-tester',
  'fake-gitserver',
  'liveness',
  'logs-generator',
  'mounttest',
  'netexec',
  'nettest',
  'no-snat-test',
  'nonewprivs',
  'port-forward-tester',
  'porter',
  'resource-consumer',
  'serve-hostname',
  'test-webserver',
] as const;

/** Servers from the tutorials of Kubernetes. */
export const tutorialImages = ['echoserver', 'hello-app', 'hello-app-2', 'hpa-example', 'node-hello'] as const;

/** Web servers with one file each, which tests of updates replace by each other. */
export const petImages = ['kitten', 'nautilus'] as const;

export const builtInImages = [...ownImages, 'pause', ...singleCommands, ...tutorialImages, ...petImages] as const;
/** `server` runs one of the machine's own servers, and has no name below `threemaster/`. */
export type BuiltInImage = (typeof builtInImages)[number] | 'server';
