// oxlint-disable unicorn/no-empty-file
/**
 * Stands in for the types of Node.js when the pure modules and the browser pages are compiled. The declarations of
 * @exodus/bytes refer to them, which would otherwise make `process` and `Buffer` compile there.
 */
