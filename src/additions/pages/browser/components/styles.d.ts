/** Lets TypeScript accept imports of CSS files. Each component imports its styles, and the build collects them. */
declare module '*.css';
