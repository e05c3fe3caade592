/** A component imports its styles, and the build collects them. */
declare module '*.css';
