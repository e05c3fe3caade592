// Corrects where Wine 8 differs from the Windows of an ordinary user.
const fs = require('node:fs');
const { preloadInThreads } = require('./threads.cjs');

// Wine refuses the socket options for TCP keep-alive, and Node.js would then fail to connect.
const { TCP } = process.binding('tcp_wrap');
TCP.prototype.setKeepAlive = function ignored() {
  return 0;
};

// Wine reports success without making a link.
function denied(_target, path) {
  const error = new Error(`EPERM: this user may not make the link '${path}'`);
  error.code = 'EPERM';
  throw error;
}
fs.symlinkSync = denied;
fs.promises.symlink = async (target, path) => denied(target, path);

preloadInThreads(__filename);
