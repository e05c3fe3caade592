/** A Piscina thread that works with images. */
export { layOut, merge, unpack } from './image-store/image-work.ts';
export { makeNativeRoot } from './image-store/native-root.ts';
