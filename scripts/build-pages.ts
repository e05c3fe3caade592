/** Builds only the pages, for work on them. */
import { writePages } from './page-bundles.ts';

await writePages('dist/pages');
