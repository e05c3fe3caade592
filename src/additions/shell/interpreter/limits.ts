/**
 * Limits of the built-in shell's language, of its commands, and of files in memory. The shell runs inside the runtime's
 * own process, so a script must not be able to use up its memory or block its thread.
 */

/** Levels of nested commands in a script. */
export const scriptDepthMax = 200;
/**
 * Characters of a command that `sh` reads line by line from its standard input. Beyond that, it reads the whole input
 * before it continues.
 */
export const openCommandCharactersMax = 4 * 1024;
/** Levels of nested functions and subshells while a script is running. */
export const shellDepthMax = 100;
/** Simultaneous commands of one shell, in pipes and in the background. */
export const tasksMax = 256;
/** Bytes that wait in a pipe between two commands. */
export const pipeBytesMax = 64 * 1024;
/**
 * Bytes that a command moves without waiting before other commands can run. Each move counts as `moveBytes` additional
 * bytes.
 */
export const breathBytesMax = 64 * 1024;
export const moveBytes = 1_024;
/** The maximum field width of `printf` in characters. */
export const fieldWidthMax = 1_000;
/** Characters of a regular expression or a `sed` script, and of a string in which they are searched. */
export const expressionCharactersMax = 1_000;
export const searchedCharactersMax = 64 * 1024;
/** Steps for matching a pattern with `*`: characters of the text multiplied by those of the pattern. */
export const patternWorkMax = 32 * 1024 * 1024;
/** Bytes of its input that one command keeps in memory. */
export const heldBytesMax = 64 * 1024 * 1024;
/** Memory of all commands of one shell in bytes, and the number of pipes between them. */
export const shellBytesMax = 128 * 1024 * 1024;
export const shellPipesMax = 64;
/** Bytes of one line, and of the output of `$(...)`. */
export const lineBytesMax = 1024 * 1024;
export const capturedBytesMax = 8 * 1024 * 1024;
/** Characters of all variables of a shell; characters of all words of one command, or of the lines that it sorts. */
export const variableCharactersMax = 1024 * 1024;
export const wordCharactersMax = 8 * 1024 * 1024;
/** Bytes that a command reads from a file at once. */
export const readBytesMax = 64 * 1024;
/**
 * Bytes of one file system in memory, and the number of its files and folders. Beyond these limits, writes fail because
 * there is no space left.
 */
export const memoryBytesMax = 64 * 1024 * 1024;
export const memoryFilesMax = 10_000;
/** Bytes of all file systems in the memory of one node, including volumes. */
export const nodeMemoryBytesMax = 256 * 1024 * 1024;
/** Parts of a path in memory, and characters of each part. */
export const pathPartsMax = 128;
export const nameCharactersMax = 255;
