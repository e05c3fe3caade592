/** A Piscina thread that signs certificates. */
export { issue } from '../crypto/certificate-work.ts';
