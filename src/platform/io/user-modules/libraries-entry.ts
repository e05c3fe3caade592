/** The entry point of a separate bundle with the third-party libraries that compiling users' modules needs. */
export { parse as lex } from 'es-module-lexer/minimal';
export { createFilesMatcher, createPathsMatcher, findTsconfig, parseTsconfig } from 'get-tsconfig';
export { moduleResolve } from 'import-meta-resolve';
