/**
 * The exit code that shells report for a program that was ended by SIGPIPE. Node.js ignores this signal, so the CLI
 * imitates it.
 */
const brokenPipeCode = 128 + 13;

/** Ends a command when nobody reads its output any more, as after `threemaster logs | head`. */
export function endWithReader(): void {
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
    // `status --watch` has its own listener for this error, and ends by itself.
    if (process.stdout.listenerCount('error') > 1) return;
    // If a cluster runs in the foreground, its SIGTERM handler shuts it down cleanly.
    if (!process.emit('SIGTERM', 'SIGTERM')) process.exit(brokenPipeCode);
  });
}
