/**
 * Finds the program that an image name stands for under the runtime `worker`, which runs JavaScript instead of Linux
 * binaries. It is either a module of the user, or a built-in program that imitates a well-known image such as busybox
 * or nginx.
 */

import { keysOfImage, withoutTag } from '../../../base/image-keys.ts';
import {
  type BuiltInImage,
  builtInImages,
  ownImages,
  petImages,
  singleCommands,
} from '../../../kubernetes/ports/built-in-images.ts';
import { type ServerFacts, servers } from '../../../kubernetes/ports/server-catalog.ts';

/** The images of `library` on Docker Hub, which other registries copy. */
const library: Readonly<Record<string, BuiltInImage>> = {
  busybox: 'shell',
  alpine: 'shell',
  bash: 'shell',
  debian: 'shell',
  ubuntu: 'shell',
  nginx: 'nginx',
  httpd: 'httpd',
};

/** The registries and folders with copies of these images. */
const libraries =
  /^(?:(?:docker\.io|index\.docker\.io|registry-1\.docker\.io|mirror\.gcr\.io)\/(?:library\/)?|library\/|public\.ecr\.aws\/docker\/library\/|quay\.io\/(?:libpod|quay|prometheus)\/)/;

/** The test images of Kubernetes, with their present and former names. */
const ofKubernetes: Readonly<Record<string, BuiltInImage>> = {
  ...Object.fromEntries([...singleCommands, ...petImages].map((name) => [name, name])),
  pause: 'pause',
  agnhost: 'agnhost',
  busybox: 'shell',
  dnsutils: 'shell',
  'jessie-dnsutils': 'shell',
  'glibc-dns-testing': 'shell',
  hostexec: 'shell',
  fakegitserver: 'fake-gitserver',
  'mounttest-user': 'mounttest',
  portforwardtester: 'port-forward-tester',
  httpd: 'httpd',
  nginx: 'nginx',
  'nginx-slim': 'nginx',
  redis: 'redis',
  serve_hostname: 'serve-hostname',
  echoserver: 'echoserver',
  'hpa-example': 'hpa-example',
};

/** The images of Google for tutorials, with their tag if it matters. */
const samples: Readonly<Record<string, BuiltInImage>> = {
  'hello-app': 'hello-app',
  'hello-app:2.0': 'hello-app-2',
  'node-hello': 'node-hello',
};
const registriesOfSamples =
  /^(?:(?:(?:us|eu|asia)\.)?gcr\.io\/google[-_]samples\/|(?:us|europe|asia)-docker\.pkg\.dev\/google-samples\/containers\/gke\/)/;

/** The present and former registries of Kubernetes. */
const registriesOfKubernetes =
  /^(?:(?:(?:registry\.k8s\.io|k8s\.gcr\.io|(?:us|eu|asia)\.gcr\.io\/k8s-artifacts-prod)\/(?:e2e-test-images\/)?)|gcr\.io\/(?:kubernetes-e2e-test-images|k8s-staging-e2e-test-images|k8s-authenticated-test|google_containers|google-containers)\/)/;

/** The suffix of images for one CPU architecture. */
const processor = /-(?:amd64|arm|arm64|ppc64le|s390x)$/;

export type FoundImage =
  | { readonly type: 'builtIn'; readonly name: BuiltInImage; readonly note: string; readonly server?: ServerFacts }
  /** Runs a module from a volume of the pod, like the official images of Node.js. */
  | { readonly type: 'node'; readonly note: string }
  | { readonly type: 'module'; readonly url: string; readonly note: string }
  | { readonly type: 'unknown'; readonly message: string };

/** Finds the program for the name of an image. `images` contains modules by name. */
export function findImage(image: string, images: Readonly<Record<string, string>>): FoundImage {
  if (image.startsWith('file:')) return { type: 'module', url: image, note: '' };
  const bare = withoutTag(image);
  const key = keysOfImage(image).find((each) => Object.hasOwn(images, each));
  const url = key === undefined ? undefined : images[key];
  if (url !== undefined) return { type: 'module', url, note: '' };
  const own = builtInImages.find((name) => bare === `threemaster/${name}`);
  if (own !== undefined) return { type: 'builtIn', name: own, note: '' };
  if (bare === 'threemaster/node') return { type: 'node', note: '' };
  if (bare.replace(libraries, '') === 'node') return { type: 'node', note: noteOf('node') };
  const server = servers.find(({ image: name }) => name === bare.replace(libraries, ''));
  if (server !== undefined) {
    const note = `Under the runtime "worker" it stands for the ${server.title} server of this machine.`;
    return { type: 'builtIn', name: 'server', note, server };
  }
  const known = wellKnown(bare) ?? sampleOf(image);
  if (known === undefined) return { type: 'unknown', message: listOf(images) };
  return { type: 'builtIn', name: known, note: noteOf(known) };
}

/** Returns the real server that an image stands for, or null. */
export function serverOfImage(image: string | null, images: Readonly<Record<string, string>>): ServerFacts | null {
  const found = image === null ? null : findImage(image, images);
  return (found?.type === 'builtIn' && found.server) || null;
}

function noteOf(name: string): string {
  return `Under the runtime "worker" it stands for the built-in program threemaster/${name}.`;
}

function wellKnown(bare: string): BuiltInImage | undefined {
  const isOfKubernetes = registriesOfKubernetes.test(bare);
  const table = isOfKubernetes ? ofKubernetes : library;
  const name = isOfKubernetes
    ? bare.replace(registriesOfKubernetes, '').replace(processor, '')
    : bare.replace(libraries, '');
  return Object.hasOwn(table, name) ? table[name] : undefined;
}

function sampleOf(image: string): BuiltInImage | undefined {
  if (!registriesOfSamples.test(image)) return undefined;
  const name = (image.split('@')[0] ?? '').replace(registriesOfSamples, '');
  const found = keysOfImage(name).find((each) => Object.hasOwn(samples, each));
  return found === undefined ? undefined : samples[found];
}

function listOf(images: Readonly<Record<string, string>>): string {
  const own = [...ownImages, 'node'].map((name) => `threemaster/${name}`);
  const all = [...own, ...Object.keys(library), ...servers.map(({ image }) => image), ...Object.keys(images)].join(
    ', ',
  );
  return `the runtime "worker" runs JavaScript modules; there are ${all}, the images of Kubernetes' own tests, file: URLs of modules, and images whose name includes a registry, as in 127.0.0.1:5000/shop:v1`;
}
