/** A Piscina thread that signs certificates. */
export { issue } from '../certificate-work.ts';
