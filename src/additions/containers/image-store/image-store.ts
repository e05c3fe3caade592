/**
 * The images of one node. They are pulled from registries and unpacked into the folders of containers. Layers are
 * stored by digest, so that images can share them. All images are deleted with the node's folder.
 */
import { existsSync, mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Credential } from '../../../node/images/content.ts';
import { hexOf } from '../../../node/images/digest.ts';
import { namesInMirror, type RegistryMirrors } from '../../../node/images/mirrors.ts';
import type { ImageReference } from '../../../node/images/reference.ts';
import { WorkerPool } from '../../../platform/io/pools/worker-pool.ts';
import { type ImageSource, pullFromSources } from '../images/image-sources.ts';
import { imageUnpackedBytesMax } from '../images/limits.ts';
import type { ImageConfig } from '../images/manifest.ts';
import { type PulledImage, type PullOutcome, type PullResponse, type PullStep } from '../images/pull-flow.ts';
import { hashOf } from './content-hash.ts';
import { storedCredentials } from './docker-config.ts';
import type { LayOutTask, MergeTask, UnpackTask } from './image-work.ts';
import type { NativeRootTask } from './native-root.ts';
import { download, request } from './registry-client.ts';

type LayerStep = Extract<PullStep, { type: 'layer' }>;

/** An image on the node. */
export interface StoredImage {
  readonly config: ImageConfig;
  readonly tree: string;
  /** The folder with the root file system for Linux containers. Empty if the store is for JavaScript. */
  readonly root: string;
}

/** An image whose layers are in the store, by their digests. */
export type UnpackedImage = Pick<PulledImage, 'imageId' | 'config' | 'layers'>;

/** How much a pull can still unpack. */
interface Budget {
  bytes: number;
}

const threadsMax = 2;

export interface ImageStoreOptions {
  /** That of the machine if the images run as Linux containers. Null (default) for images with JavaScript. */
  readonly architecture?: string | null;
  readonly mirrors?: RegistryMirrors;
}

export class ImageStore {
  /** Returns the node's folder, which is created at the first call. */
  readonly #base: () => string;
  readonly #architecture: string | null;
  readonly #mirrors: RegistryMirrors;
  readonly #images = new Map<string, StoredImage>();
  /** Images whose layers are being merged. Two pulls of the same image share the work. */
  readonly #merging = new Map<string, Promise<void>>();
  /** Layers that are being downloaded, by digest. Two images with the same layer share the download. */
  readonly #fetching = new Map<string, Promise<PullResponse>>();
  /** Ends with the root that is being made. */
  #rooting: Promise<void> = Promise.resolve();
  readonly #end = new AbortController();
  readonly #pool = new WorkerPool('#workers/image', threadsMax);
  #lastFile = 0;

  constructor(base: () => string, { architecture = null, mirrors = {} }: ImageStoreOptions = {}) {
    this.#base = base;
    this.#architecture = architecture;
    this.#mirrors = mirrors;
  }

  /** Returns a pulled image by its id. */
  find(imageId: string): StoredImage | undefined {
    return this.#images.get(imageId);
  }

  /**
   * Pulls an image from the mirror of its registry, or else from its registry. `credentials` are those of the pod, and
   * are sent to the registry only. Existing layers are not downloaded again. Never rejects.
   */
  async pull(reference: ImageReference, credentials: readonly Credential[]): Promise<PullOutcome> {
    try {
      const mirrors = await Promise.all(namesInMirror(reference, this.#mirrors).map((each) => withCredentials(each)));
      const own = await withCredentials(reference, credentials);
      const flow = pullFromSources(own, mirrors, this.#architecture);
      const budget: Budget = { bytes: imageUnpackedBytesMax };
      let next = flow.next();
      while (next.done !== true) next = flow.next(await this.#perform(next.value, budget));
      const outcome = next.value;
      if (outcome.type === 'pulled') await this.add(outcome);
      return outcome;
    } catch (error) {
      return { type: 'failed', message: (error as Error).message };
    }
  }

  /** Unpacks a layer that is in a file of this machine, unless the store has it. */
  async addLayer({ file, digest, diffId, compression }: Omit<UnpackTask, 'folder'>): Promise<void> {
    const folder = this.#layer(digest);
    if (!existsSync(folder)) await this.#run<UnpackTask>('unpack', { file, folder, digest, diffId, compression });
  }

  /** Merges unpacked layers, the lowest first, and returns the file with their tree. */
  async treeOf(layers: readonly string[]): Promise<string> {
    const tree = join(this.#folder('trees'), `${hashOf(layers.join())}.json`);
    const folders = layers.map((digest) => this.#layer(digest));
    if (!existsSync(tree)) await this.#run<MergeTask>('merge', { layers: folders, file: tree });
    return tree;
  }

  /** Adds an image whose layers are unpacked. Two calls for the same image share the work. */
  add(image: UnpackedImage): Promise<void> {
    const { imageId } = image;
    if (this.#images.has(imageId)) return Promise.resolve();
    const merging = this.#merging.get(imageId) ?? this.#assemble(image).finally(() => this.#merging.delete(imageId));
    this.#merging.set(imageId, merging);
    return merging;
  }

  /** Copies the files of an image into the folder of a container. Rejects if that fails. */
  async layOut({ tree }: StoredImage, root: string): Promise<void> {
    await this.#run<LayOutTask>('layOut', { tree, root });
  }

  close(): void {
    this.#end.abort();
    this.#pool.close();
  }

  #perform(step: PullStep, budget: Budget): Promise<PullResponse> {
    if (step.type === 'request') return request(step.request, this.#end.signal);
    const { digest } = step.layer;
    if (existsSync(this.#layer(digest))) return Promise.resolve({ type: 'stored' });
    const known = this.#fetching.get(digest);
    if (known !== undefined) return this.#share(known, step, budget);
    const fetching = this.#fetch(step, budget).finally(() => this.#fetching.delete(digest));
    this.#fetching.set(digest, fetching);
    return fetching;
  }

  /**
   * Waits for the download of the same layer by another pull. Only a successful result is shared, because another
   * registry or other credentials can give another error.
   */
  async #share(known: Promise<PullResponse>, step: LayerStep, budget: Budget): Promise<PullResponse> {
    const response = await known;
    return response.type === 'stored' ? response : this.#perform(step, budget);
  }

  async #fetch({ request: asked, layer, diffId }: LayerStep, budget: Budget): Promise<PullResponse> {
    const { digest, sizeBytes, compression } = layer;
    this.#lastFile += 1;
    const file = join(this.#folder('fetched'), String(this.#lastFile));
    try {
      const response = await download(asked, file, sizeBytes, this.#end.signal);
      if (response !== null) return response;
      const task = { file, folder: this.#layer(digest), digest, diffId, compression, bytesMax: budget.bytes };
      budget.bytes -= await this.#pool.run<UnpackTask, number>('unpack', task);
      return { type: 'stored' };
    } catch (error) {
      return { type: 'failed', message: `layer ${digest}: ${(error as Error).message}` };
    } finally {
      await rm(file, { force: true });
    }
  }

  async #assemble({ imageId, config, layers }: UnpackedImage): Promise<void> {
    const tree = await this.treeOf(layers);
    const root = this.#architecture === null ? '' : join(this.#folder('roots'), hashOf(imageId));
    if (root !== '') await this.#makeRoot({ tree, root });
    this.#images.set(imageId, { config, tree, root });
  }

  /** Makes one root after another, because they take files from the layers. */
  #makeRoot(task: NativeRootTask): Promise<void> {
    const made = this.#rooting.then(() => this.#run<NativeRootTask>('makeNativeRoot', task));
    this.#rooting = made.catch(() => {});
    return made;
  }

  #layer(digest: string): string {
    return join(this.#folder('layers'), hexOf(digest));
  }

  #folder(name: 'fetched' | 'layers' | 'trees' | 'roots'): string {
    const folder = join(this.#base(), this.#architecture === null ? 'images' : 'linux-images', name);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    return folder;
  }

  #run<Task>(name: 'unpack' | 'merge' | 'layOut' | 'makeNativeRoot', task: Task): Promise<void> {
    return this.#pool.run(name, task);
  }
}

/** Adds the credentials of Docker's file if there are no others. */
async function withCredentials(
  reference: ImageReference,
  credentials: readonly Credential[] = [],
): Promise<ImageSource> {
  return { reference, credentials: credentials.length > 0 ? credentials : await storedCredentials(reference) };
}
