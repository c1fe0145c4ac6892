// `pepr build` starts Node.js with --disable-warning, which the version 18 of Debian 12 refuses.
const processes = require("child_process");
const { fork } = processes;
processes.fork = (path, options) => fork(path, { ...options, env: { ...options.env, NODE_OPTIONS: "" } });
