/**
 * The module loader of one simulated Node.js process. All simulated pods share one real process, so each needs its own
 * module cache: it has one instance of each file, whether that is imported or required.
 */
import { isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Preload, Resolver } from '../../../kubernetes/ports/container-thread.ts';
import { compileModule } from '../../../platform/io/user-modules/compile.ts';
import type { FileInstance } from '../../../platform/io/user-modules/file-instance.ts';
import type { Importer } from '../../../platform/io/user-modules/file-scope.ts';
import { generatorsOf } from '../../../platform/io/user-modules/generated-code.ts';
import { asNamespace, type Exports } from '../../../platform/io/user-modules/interop.ts';
import {
  type FileFunction,
  filesOfModule,
  functionOf,
  type Parent,
  packageFiles,
} from '../../../platform/io/user-modules/module-files.ts';
import { type GraphContainer, ModuleGraph } from '../../../platform/io/user-modules/module-graph.ts';
import { pathOf } from '../../../platform/io/user-modules/module-url.ts';
import { isEsModule } from '../../../platform/io/user-modules/project.ts';
import type { SimulatedProcess } from '../../../platform/nodejs/scopes/simulated-process.ts';
import type { CompiledFile, CompiledModule } from '../../../runtime/ports/modules-port.ts';
import { AddOns, type Refuse } from './add-ons.ts';
import { type ContainerDisk, ContainerSources, compiledSource } from './container-sources.ts';
import { type CommonJsModule, type Loading, OwnModule } from './module-class.ts';

export interface ContainerLoader {
  readonly process: SimulatedProcess;
  readonly disk: ContainerDisk;
  /** The URL of the main module. */
  readonly url: string;
  readonly resolver: Resolver;
  readonly refuseAddOn: Refuse;
}

interface Place {
  readonly file: Parent;
  readonly graph: Importer;
}

export class ContainerModules implements GraphContainer {
  readonly instances = new Map<string, FileInstance>();
  readonly sources: ContainerSources;
  readonly addOns: AddOns;
  readonly module: OwnModule;
  /** The `module` of the main file, once it has one. */
  main: object | undefined;
  readonly #options: ContainerLoader;
  readonly #ownMain: string | undefined;
  readonly #places = new WeakMap<object, Place>();
  #graph: ModuleGraph | undefined;
  /** The module whose `require` is being served. */
  #requirer: object | null | undefined;

  constructor(options: ContainerLoader) {
    const { disk, url, resolver, refuseAddOn } = options;
    this.#options = options;
    this.sources = new ContainerSources(disk, (kind) => (this.#hasHooks(kind) ? 'hooks' : resolver));
    this.addOns = new AddOns(refuseAddOn);
    this.module = new OwnModule(this.#loading());
    this.#ownMain = this.sources.ownLink(url, fileURLToPath(url))?.url;
  }

  /** Compiles the main module, unless it is in a volume. */
  async compile(): Promise<CompiledModule | null> {
    return this.#ownMain === undefined ? compileModule(this.#options.url, { toleratesMissing: true }) : null;
  }

  /** Runs the preloads and then the main module, and resolves with its exports. */
  async run(compiled: CompiledModule | null, preloads: readonly Preload[]): Promise<Exports> {
    const script = compiled?.script;
    const mainUrl = script?.entry.url ?? this.#ownMain;
    const entry = script?.entry ?? { specifier: '', loader: 'own', url: mainUrl ?? '' };
    const options = { process: this.#options.process, container: this, mainUrl };
    const packages = new ModuleGraph(packageFiles, options);
    const graph = script ? new ModuleGraph(filesOfModule(script), { packages, ...options }) : packages;
    this.#graph = graph;
    for (const { type, specifier } of preloads) {
      if (type === 'import') await this.import(specifier);
      else this.module.class.prototype.require.call(new this.module.class('internal/preload'), specifier);
    }
    const path = pathOf(entry.url);
    if (this.module.isCompiledByHook(path) && !isEsModule(path)) {
      const main = new this.module.class('.', null);
      this.main = main;
      return asNamespace(this.module.loadByHook(main, path));
    }
    return (await (graph.graphOf(entry) ?? packages).load(entry.url)).namespace(true);
  }

  /** Imports a module as a file in the working directory would. */
  import(specifier: string): Promise<Exports> {
    const { file, graph } = this.#placeOf(null);
    return graph.import(specifier, file);
  }

  adopt(module: object, file: CompiledFile, graph: Importer): CommonJsModule {
    const own = Object.setPrototypeOf(module, this.module.class.prototype) as CommonJsModule;
    Reflect.deleteProperty(own, 'require');
    this.#places.set(own, { file, graph });
    if (file.url === graph.mainUrl) this.main = own;
    else own.parent = this.#requirer ?? own.parent;
    if (isCached(file)) this.module.class._cache[pathOf(file.url)] = own;
    return own;
  }

  forget(url: string): void {
    const file = this.instances.get(url)?.file;
    if (file !== undefined && isCached(file)) delete this.module.class._cache[pathOf(url)];
    this.instances.delete(url);
  }

  #hasHooks(kind: 'import' | 'require'): boolean {
    if (this.module.hasImportHooks || kind === 'import') return this.module.hasImportHooks;
    const { env } = this.#options.process.builtIn('node:process') as NodeJS.Process;
    return this.module.hasRequireHooks || env['NODE_PATH'] !== undefined;
  }

  #placeOf(module: CommonJsModule | null | undefined): Place {
    const known = module ? this.#places.get(module) : undefined;
    if (known !== undefined) return known;
    const path = module?.filename || join(this.#options.disk.workingDirectory(), 'index.js');
    const onMachine = this.#options.disk.machinePathOf(resolve(path)) ?? path;
    const url = this.sources.ownLink(path, path)?.url ?? pathToFileURL(onMachine).href;
    return { file: { url }, graph: this.#graph as ModuleGraph };
  }

  #loading(): Loading {
    return {
      resolve: (request, parent) => {
        const { file, graph } = this.#placeOf(parent);
        const { url } = graph.resolve(request, file);
        return url.startsWith('file:') ? filenameOf(url) : request;
      },
      require: (request, parent) => {
        const { file, graph } = this.#placeOf(parent);
        const outer = this.#requirer;
        this.#requirer = parent;
        try {
          return graph.require(request, file);
        } finally {
          this.#requirer = outer;
        }
      },
      isLoaded: (filename) => {
        const url = isAbsolute(filename) ? urlOf(filename) : filename;
        const file = this.instances.get(url)?.file;
        if (file !== undefined && isCached(file) && !(filename in this.module.class._cache)) this.forget(url);
        return this.instances.has(url);
      },
      read: (filename) => this.#options.disk.read(filename),
      evaluate: (module, source, filename) => this.#evaluate(module, source, filename),
      main: () => this.main,
      warn: (message) => (this.#options.process.builtIn('node:process') as NodeJS.Process).emitWarning(message),
    };
  }

  #evaluate(module: CommonJsModule, source: string, filename: string): void {
    const { graph } = this.#placeOf(module);
    const path = resolve(filename || 'module.js');
    const file = compiledSource(`${pathToFileURL(path).href}?compiled`, source);
    module.filename ??= path;
    if (file.format !== 'commonjs') {
      module.exports = graph.requireFile(file);
      return;
    }
    const load = (specifier: unknown): Promise<Exports> => graph.import(String(specifier), file);
    const host = { meta: {}, timers: graph.timers, global: graph.global, generators: () => generatorsOf(load) };
    const scope = [host, load, this.module.requireOf(module), module, resolve(path, '..'), path, module.exports];
    (functionOf(file)(host) as FileFunction).apply(module.exports, scope);
  }
}

function isCached({ format, url }: CompiledFile): boolean {
  return format === 'commonjs' && url.startsWith('file:') && !url.includes('?');
}

/** Each `require` converts both ways, and each restart of a pod repeats them. */
const filenames = new Map<string, string>();
const urls = new Map<string, string>();

function filenameOf(url: string): string {
  const filename = filenames.get(url) ?? fileURLToPath(url);
  filenames.set(url, filename);
  return filename;
}

function urlOf(filename: string): string {
  const url = urls.get(filename) ?? pathToFileURL(filename).href;
  urls.set(filename, url);
  return url;
}
