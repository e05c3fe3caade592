/** Limits of the names of images. */

/** Length of a repository's name in characters. */
export const repositoryCharactersMax = 255;
