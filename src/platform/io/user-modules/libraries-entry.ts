/** The entry of a bundle with the libraries that the compiler needs. */
export { initSync as startLexer, parse as lex } from 'es-module-lexer';
export { createFilesMatcher, createPathsMatcher, findTsconfig, parseTsconfig } from 'get-tsconfig';
export { moduleResolve } from 'import-meta-resolve';
