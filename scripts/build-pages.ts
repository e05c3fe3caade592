/** Builds only the code for browsers, for work on the pages. */
import { writeBrowserBundles } from './page-bundles.ts';

await writeBrowserBundles();
