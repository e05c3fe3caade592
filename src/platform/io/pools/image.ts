/** A Piscina thread that works with images. */
export { layOut, merge, unpack } from '../images/image-work.ts';
export { makeNativeRoot } from '../images/native-root.ts';
