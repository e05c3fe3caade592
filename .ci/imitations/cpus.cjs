// Makes Node.js report the number of CPUs in IMITATED_CPUS.
const { syncBuiltinESMExports } = require('node:module');
const os = require('node:os');

const cpus = Number(process.env.IMITATED_CPUS);
if (cpus > 0) os.availableParallelism = () => cpus;
syncBuiltinESMExports();
