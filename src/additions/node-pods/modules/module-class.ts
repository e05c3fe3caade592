/**
 * `node:module` of one simulated process. As in Node.js, each `require` goes through its `prototype.require`,
 * `_load`, `_resolveFilename`, `_cache` and `_extensions`, which tracers, aliases and compilers replace.
 */
import RealModule from 'node:module';
import { dirname, extname, join, resolve as resolvePath } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type InternalModule, requireInternals } from '../../../platform/nodejs/internals.ts';

/** What a file knows as `module`. */
export interface CommonJsModule {
  id: string;
  filename: string | null;
  exports: unknown;
  loaded: boolean;
  parent: object | null | undefined;
  require(specifier: string): unknown;
  load(filename: string): void;
  _compile(source: string, filename: string): void;
}

type Requirer = CommonJsModule | null | undefined;
type Extension = (module: CommonJsModule, filename: string) => void;

interface ResolveOptions {
  readonly paths?: readonly string[];
}

export interface ModuleClass {
  new (id?: string, parent?: Requirer): CommonJsModule;
  readonly prototype: CommonJsModule;
  _cache: Record<string, CommonJsModule | undefined>;
  _extensions: Record<string, Extension | undefined>;
  _load(request: string, parent: Requirer, isMain?: boolean): unknown;
  _resolveFilename(request: string, parent: Requirer, isMain?: boolean, options?: ResolveOptions): string;
}

/** What the class needs from the loader. */
export interface Loading {
  /** Returns the path of a file, or the name of a built-in module. */
  resolve(request: string, parent: Requirer): string;
  require(request: string, parent: Requirer): unknown;
  /** Returns whether a file has an instance. Forgets one that has been deleted from `_cache`. */
  isLoaded(filename: string): boolean;
  read(filename: string): string;
  evaluate(module: CommonJsModule, source: string, filename: string): void;
  main(): object | undefined;
  warn(message: string): void;
}

export class OwnModule {
  readonly class: ModuleClass;
  /** Whether the container has registered hooks for `import`. They are not called, but could find further files. */
  hasImportHooks = false;
  readonly #loading: Loading;
  readonly #original: Pick<ModuleClass, '_load' | '_resolveFilename' | '_extensions'> & Pick<CommonJsModule, 'require'>;

  constructor(loading: Loading) {
    this.#loading = loading;
    this.class = this.#createClass();
    const { _load, _resolveFilename, _extensions, prototype } = this.class;
    this.#original = { _load, _resolveFilename, _extensions: { ..._extensions }, require: prototype.require };
  }

  /** Whether the container has replaced a function through which `require` goes. */
  get isHooked(): boolean {
    const { _load, _resolveFilename, require } = this.#original;
    const own = this.class;
    return own._load !== _load || own._resolveFilename !== _resolveFilename || own.prototype.require !== require;
  }

  /** Whether the container has replaced a function that lets `require` find further files. */
  get hasRequireHooks(): boolean {
    return this.class._resolveFilename !== this.#original._resolveFilename || '.ts' in this.class._extensions;
  }

  /** Returns whether the container has its own entry of `_extensions` for a file. */
  isCompiledByHook(filename: string): boolean {
    const extension = extensionOf(this.class, filename);
    return this.class._extensions[extension] !== this.#original._extensions[extension];
  }

  /** Loads such a file, and returns its exports. */
  loadByHook(module: CommonJsModule, filename: string): unknown {
    const { _cache } = this.class;
    _cache[filename] = module;
    try {
      module.load(filename);
    } finally {
      if (!module.loaded) delete _cache[filename];
    }
    return module.exports;
  }

  /** Returns what the file of a module knows as `require`. */
  requireOf(module: CommonJsModule): object {
    const Module = this.class;
    const resolve = (request: string, options?: ResolveOptions): string =>
      Module._resolveFilename(request, module, false, options);
    const paths = (request: string): unknown => {
      if (RealModule.isBuiltin(request)) return null;
      return /^\.\.?(\/|$)/.test(request) ? [dirname(module.filename ?? module.id)] : Reflect.get(module, 'paths');
    };
    return Object.assign((request: string) => module.require(request), {
      resolve: Object.assign(resolve, { paths }),
      cache: Module._cache,
      extensions: Module._extensions,
      main: this.#loading.main(),
    });
  }

  #createClass(): ModuleClass {
    const loading = this.#loading;
    function construct(this: object, id = '', parent?: Requirer): void {
      Object.assign(this, { id, path: dirname(id), exports: {}, filename: null, loaded: false, children: [], parent });
    }
    const Module = construct as unknown as ModuleClass;
    const compile: Extension = (module, filename) => {
      // A hook passes on the files that it does not care about.
      const isPassedOn = module._compile === methods._compile && Module._cache[filename] === module;
      if (isPassedOn && module !== loading.main()) link(module, filename);
      else module._compile(loading.read(filename), filename);
    };
    const parse: Extension = (module, filename) => void (module.exports = JSON.parse(loading.read(filename)));
    const link: Extension = (module, filename) =>
      void (module.exports = loading.require(filename, module.parent as Requirer));
    const ignoreHooks = (): object => {
      this.hasImportHooks = true;
      loading.warn('a pod in simulation ignores the hooks of module.register and module.registerHooks');
      return { deregister() {} };
    };
    const methods = methodsOf(Module, loading);
    Object.assign(Module.prototype, methods);
    Object.defineProperty(Module.prototype, 'paths', lazyPaths);
    return Object.assign(Module, RealModule, {
      Module,
      wrap: RealModule.wrap,
      wrapper: [...Reflect.get(RealModule, 'wrapper')],
      _cache: Object.create(null),
      _pathCache: Object.create(null),
      _extensions: { __proto__: null, '.js': compile, '.json': parse, '.node': link },
      _load: (request: string, parent: Requirer) => this.#load(request, parent),
      _resolveFilename: (request: string, parent: Requirer, _?: boolean, options?: ResolveOptions) =>
        options?.paths === undefined ? loading.resolve(request, parent) : this.#resolveIn(options.paths, request),
      createRequire: (location: string | URL) => this.requireOf(this.#moduleAt(location)),
      runMain: (path = process.argv[1] ?? '') => this.#load(resolvePath(path), null),
      register: ignoreHooks,
      registerHooks: ignoreHooks,
      // The real one would write to the machine. 3 means that it is disabled.
      enableCompileCache: () => ({ status: 3 }),
    });
  }

  #moduleAt(location: string | URL): CommonJsModule {
    const path = String(location).startsWith('file:') ? fileURLToPath(location) : String(location);
    const filename = /[/\\]$/.test(path) ? join(path, 'index.js') : path;
    return Object.assign(new this.class(filename), { filename });
  }

  #resolveIn([folder = '', ...others]: readonly string[], request: string): string {
    try {
      return this.#loading.resolve(request, this.#moduleAt(join(resolvePath(folder), 'index.js')));
    } catch (error) {
      if (others.length === 0) throw error;
      return this.#resolveIn(others, request);
    }
  }

  #load(request: string, parent: Requirer): unknown {
    const Module = this.class;
    const filename = Module._resolveFilename(request, parent, false);
    const cached = Module._cache[filename];
    if (cached !== undefined && cached.loaded !== false) return cached.exports;
    const isLoaded = this.#loading.isLoaded(filename);
    if (cached !== undefined && !isLoaded) return cached.exports;
    if (isLoaded || !this.isCompiledByHook(filename) || RealModule.isBuiltin(filename))
      return this.#loading.require(
        Module._resolveFilename === this.#original._resolveFilename ? request : filename,
        parent,
      );
    return this.loadByHook(new Module(filename, parent), filename);
  }
}

const lazyPaths: PropertyDescriptor & ThisType<CommonJsModule> = {
  get() {
    const folder = dirname(this.filename ?? this.id);
    const paths = (requireInternals('module loaders') as InternalModule)._nodeModulePaths(folder);
    Reflect.set(this, 'paths', paths);
    return paths;
  },
  set(value: unknown) {
    Object.defineProperty(this, 'paths', { value, writable: true, enumerable: true, configurable: true });
  },
};

function methodsOf(Module: ModuleClass, loading: Loading): Partial<CommonJsModule> & ThisType<CommonJsModule> {
  return {
    require(request) {
      return Module._load(request, this, false);
    },
    load(filename) {
      this.filename = filename;
      Module._extensions[extensionOf(Module, filename)]?.(this, filename);
      this.loaded = true;
    },
    _compile(source, filename) {
      loading.evaluate(this, source, filename);
    },
  };
}

function extensionOf({ _extensions }: ModuleClass, filename: string): string {
  const extension = extname(filename);
  // The loader has a compiler of its own for these.
  return extension in _extensions || /^\.(?:[cm]?tsx?|mjs)$/.test(extension) ? extension : '.js';
}
