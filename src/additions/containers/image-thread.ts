/**
 * The entry point of the Piscina worker threads that do the slow work on images, such as unpacking layers, so that it
 * does not block the thread of a node.
 */
export { layOut, merge, unpack } from './image-store/image-work.ts';
export { makeNativeRoot } from './image-store/native-root.ts';
