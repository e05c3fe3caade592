/** What shells see of a program that was ended by SIGPIPE. Node.js ignores this signal. */
const brokenPipeCode = 128 + 13;

/** Ends a command when nobody reads its output any more, as after `threemaster logs | head`. */
export function endWithReader(): void {
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
    // `status --watch` listens, too, and ends by itself.
    if (process.stdout.listenerCount('error') > 1) return;
    // A cluster in the foreground stops in order.
    if (!process.emit('SIGTERM', 'SIGTERM')) process.exit(brokenPipeCode);
  });
}
