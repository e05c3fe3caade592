/**
 * Builds an image from a Dockerfile and pushes it. Each step that changes files adds a layer to those of the base.
 * Everything but the cache is in a folder that is removed at the end.
 */

import { mkdtempSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '../../../base/assert.ts';
import { utf8Text } from '../../../base/bytes.ts';
import type { Credential } from '../../../node/images/content.ts';
import type { ImageReference } from '../../../node/images/reference.ts';
import { ownArchitecture } from '../image-store/architecture.ts';
import { pushLayers } from '../image-store/image-push.ts';
import { ImageStore } from '../image-store/image-store.ts';
import { planStage, type StagePlan } from '../images/build-plan.ts';
import type { RunNetwork } from '../images/build-run.ts';
import {
  type BuildArguments,
  type BuildStages,
  type ImageOrigin,
  stagesOf,
  targetStage,
} from '../images/build-stages.ts';
import { invalidAt, parseDockerfile } from '../images/dockerfile.ts';
import { layersMax } from '../images/limits.ts';
import type { ImageConfig, InvalidInput } from '../images/manifest.ts';
import { configBytes } from '../images/push-flow.ts';
import { ProgramFolders } from '../programs/folders.ts';
import { Guard } from '../programs/guard.ts';
import { HostPaths } from '../programs/host-paths.ts';
import { pullBase } from './base-image.ts';
import { BuildCache } from './build-cache.ts';
import { BuildCommandError, BuildContainers, type OutputListener } from './build-containers.ts';
import { readBuildFolder } from './build-folder.ts';
import { LayerFiles } from './layer-files.ts';
import { type BuildTools, type BuiltImage, buildStep } from './stage-build.ts';

export interface BuildRequest {
  readonly directory: string;
  readonly dockerfile: string;
  readonly arguments: BuildArguments;
  /** The name or number of the stage that becomes the image. Null for the last one. */
  readonly target: string | null;
  readonly network: RunNetwork;
  /** The registry of the cluster. It is asked first for a base without a registry in its name. */
  readonly registry: string | null;
  readonly cacheFolder: string;
  readonly usesCache: boolean;
  /** Gets the output of the commands. */
  readonly output: OutputListener;
}

const aliveMs = 60_000;
const emptyConfig: ImageConfig = { entrypoint: [], command: [], env: [], workingDirectory: '', diffIds: [] };

/**
 * Resolves with the name of the image, including its digest. Rejects with a message for users, and with
 * BuildCommandError if a command has failed.
 */
export async function buildImage(
  reference: ImageReference,
  asked: BuildRequest,
  credentials: readonly Credential[],
): Promise<string> {
  const text = await readFile(asked.dockerfile).then(utf8Text, () => {
    throw new Error(`there is no ${asked.dockerfile}`);
  });
  const dockerfile = new Dockerfile(asked, text);
  // The only host paths of a build are its cache mounts, which are folders of the machine.
  const hostPaths = new HostPaths('', [{ source: '/', nodePath: '/' }]);
  const folders = new ProgramFolders(join(mkdtempSync(join(tmpdir(), 'threemaster-build-')), 'build'), '', hostPaths);
  const guard = new Guard(folders.base());
  // The shells that prepare containers do not keep the process running.
  const running = setInterval(() => {}, aliveMs);
  const cache = await BuildCache.open(asked.cacheFolder, asked.usesCache);
  const images = new ImageStore(() => folders.base(), { architecture: ownArchitecture });
  const containers = new BuildContainers(folders, cache, images, asked.output);
  const files = new LayerFiles(images, folders.base());
  try {
    const { config, layers } = await dockerfile.build({ cache, files, containers });
    if (layers.length > layersMax) {
      throw new Error(`the image has ${layers.length} layers, more than ${layersMax}: join some RUN instructions`);
    }
    const platform = { os: 'linux', architecture: ownArchitecture };
    const whole = configBytes({ ...config, diffIds: layers.map(({ diffId }) => diffId) }, platform);
    return await pushLayers(reference, { config: whole, layers }, credentials);
  } finally {
    clearInterval(running);
    containers.close();
    // What a command has started can still run for a moment.
    folders.close(true);
    guard.close();
    await cache.prune();
  }
}

class Dockerfile {
  readonly #request: BuildRequest;
  readonly #stages: BuildStages;
  readonly #target: number;
  readonly #built = new Map<string, Promise<BuiltImage>>();
  /** By the number of a stage, as of its latest plan. */
  readonly #arguments = new Map<number, StagePlan['arguments']>();

  /** Mistakes are found before anything is downloaded. */
  constructor(asked: BuildRequest, text: string) {
    this.#request = asked;
    const instructions = this.#accept(parseDockerfile(text));
    this.#stages = this.#accept(stagesOf(instructions, asked.arguments, ownArchitecture));
    this.#target = this.#accept(targetStage(this.#stages.stages, asked.target));
    const steps = this.#stages.stages.flatMap((_, number) => this.#plan(number, emptyConfig).steps);
    const download = steps.find((step) => step.type === 'copy' && step.addresses.length > 0);
    if (download)
      this.#accept(invalidAt(download, 'ADD of addresses is not supported: download the file first, or with RUN'));
    const trigger = this.#stages.stages[this.#target]?.instructions.find(({ name }) => name === 'ONBUILD');
    if (trigger) this.#accept(invalidAt(trigger, 'an image cannot store ONBUILD: use it only in a stage below others'));
  }

  async build(shared: Pick<BuildTools, 'cache' | 'files' | 'containers'>): Promise<BuiltImage> {
    const { directory, dockerfile, network } = this.#request;
    let folder: ReturnType<BuildTools['folder']> | undefined;
    const tools: BuildTools = {
      ...shared,
      network,
      folder: () => (folder ??= readBuildFolder(directory, dockerfile)),
      imageOf: (origin) => this.#imageOf(origin, tools),
    };
    return this.#imageOf({ type: 'stage', stage: this.#target }, tools);
  }

  #imageOf(origin: ImageOrigin, tools: BuildTools): Promise<BuiltImage> {
    const key = JSON.stringify(origin);
    const known = this.#built.get(key);
    if (known !== undefined) return known;
    const { registry } = this.#request;
    const building =
      origin.type === 'scratch'
        ? Promise.resolve({ config: emptyConfig, layers: [] })
        : origin.type === 'image'
          ? pullBase(origin.image, registry, tools.cache)
          : this.#buildStage(origin.stage, tools);
    this.#built.set(key, building);
    return building;
  }

  async #buildStage(number: number, tools: BuildTools): Promise<BuiltImage> {
    const base = await this.#imageOf(this.#stages.stages[number]?.base ?? { type: 'scratch' }, tools);
    const { config, steps } = this.#plan(number, base.config);
    const layers = [...base.layers];
    for (const step of steps) {
      const layer = await buildStep(tools, step, layers).catch((error: Error) => {
        throw this.#located(error);
      });
      if (layer !== null) layers.push(layer);
    }
    return { config, layers };
  }

  #plan(number: number, base: ImageConfig): StagePlan {
    const { stages, globals } = this.#stages;
    const stage = must(stages[number], `stage ${number}`);
    const inherited = stage.base.type === 'stage' ? this.#arguments.get(stage.base.stage) : undefined;
    const context = { given: this.#request.arguments, globals, inherited, before: stages.slice(0, number) };
    const plan = this.#accept(planStage(stage, context, base));
    this.#arguments.set(number, plan.arguments);
    return plan;
  }

  #accept<Result>(result: Result | InvalidInput): Result {
    if ((result as Partial<InvalidInput> | null)?.type !== 'invalid') return result as Result;
    throw this.#located(new Error((result as InvalidInput).message));
  }

  /** Adds the name of the Dockerfile to an error that tells a line of it. */
  #located(error: Error): Error {
    if (!error.message.startsWith('line ')) return error;
    const message = `${this.#request.dockerfile}: ${error.message}`;
    return error instanceof BuildCommandError ? new BuildCommandError(message, error.exitCode) : new Error(message);
  }
}
