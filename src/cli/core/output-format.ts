/** The values of the flag `--output`. */

export type OutputFormat = 'text' | 'json';
