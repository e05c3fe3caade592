/** The entry points of the package and their source files. `exports` in package.json lists the same ones. */
export const entryPoints = {
  threemaster: 'src/index.ts',
  'threemaster/browser': 'src/browser.ts',
  'threemaster/lab': 'src/lab.ts',
  'threemaster/scheduler': 'src/scheduler.ts',
  'threemaster/vitest': 'src/vitest.ts',
} as const;
