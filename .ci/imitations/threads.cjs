// A thread with its own `execArgv` and environment would not load the preload of an imitation.
const { syncBuiltinESMExports } = require('node:module');
const workerThreads = require('node:worker_threads');

/** Makes all threads that this thread starts load `preload` first. Call it after all other changes of modules. */
exports.preloadInThreads = (preload) => {
  workerThreads.Worker = new Proxy(workerThreads.Worker, {
    construct(Worker, [entry, options], newTarget) {
      const own = options?.execArgv === undefined ? {} : { execArgv: ['--require', preload, ...options.execArgv] };
      return Reflect.construct(Worker, [entry, { ...options, ...own }], newTarget);
    },
  });
  syncBuiltinESMExports();
};
