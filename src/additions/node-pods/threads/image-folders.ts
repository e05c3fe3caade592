/**
 * The folders of the machine that stand for the image of a container on a worker thread: its project, installed
 * packages, and the code that it has loaded from elsewhere. The container sees them at their paths on the machine, each
 * through a writable layer (see project-layer.ts).
 */
import fs from 'node:fs';
import { dirname } from 'node:path';
import type { ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import { foldersAround, isWithin } from '../../../platform/nodejs/project-paths.ts';
import { ProjectLayer } from './project-layer.ts';

/** The original function is saved here, because the patched `node:fs` calls this file. */
const { existsSync } = fs;

export class ImageFolders {
  readonly #root: string;
  readonly #project: ProjectPlace | null;
  /** The first one that contains a path has it. */
  readonly #layers: ProjectLayer[];

  /** `root` is the root folder of the container. */
  constructor(root: string, project: ProjectPlace | null) {
    this.#root = root;
    this.#project = project;
    this.#layers = project === null ? [] : [new ProjectLayer(project, root)];
  }

  /** Returns the layer for a path of the machine, or undefined if the image does not have that path. */
  layerOf(path: string): ProjectLayer | undefined {
    return this.#layers.find(({ original }) => isWithin(path, original));
  }

  /** Returns the layer that contains a file which it has copied. */
  holderOf(host: string): ProjectLayer | undefined {
    return this.#layers.find(({ folder }) => isWithin(host, folder));
  }

  /** Adds the folder of installed packages that a path leads into, if the machine has one there. */
  addPackages(path: string): ProjectLayer | undefined {
    const [packages] = /^.*?[/\\]node_modules(?![^/\\])/.exec(path) ?? [];
    return packages !== undefined && existsSync(packages) ? this.#add(packages) : undefined;
  }

  /** Adds the package of a module. If that would also contain the project, as a workspace does, adds only the file. */
  addModule(file: string): void {
    if (this.layerOf(file) ?? this.addPackages(file)) return;
    const folder = foldersAround(dirname(file))
      .slice(0, -1)
      .find((each) => existsSync(`${each}/package.json`));
    this.#add(folder === undefined || isWithin(this.#project?.folder ?? this.#root, folder) ? file : folder);
  }

  #add(folder: string): ProjectLayer {
    const layer = new ProjectLayer({ folder, alias: null, workingDirectory: folder }, this.#root);
    this.#layers.push(layer);
    return layer;
  }
}
