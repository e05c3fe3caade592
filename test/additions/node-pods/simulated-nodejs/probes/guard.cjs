module.exports = () => console.log('starts once', require('node:worker_threads').isMainThread);
if (require.main === module) module.exports();
