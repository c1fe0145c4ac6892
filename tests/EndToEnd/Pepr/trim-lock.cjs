// Changes a copy of the lock file so that `npm ci` needs half the CPU time. The argument is the registry that npm is configured to use.
const lock = require("./package-lock.json");
const registry = process.argv[2].replace(/\/$/, "");
const neverLoaded = /^(@types\/.*|quicktype-core|sigstore|type-fest|yargs)$/;
const kept = {};

// Searches like Node.js: in the folder of the dependent package, then in the folders above it.
function find(name, from) {
  const path = `${from}/node_modules/${name}`.replace(/^\//, "");
  return path in lock.packages || !from ? path : find(name, from.replace(/\/?node_modules\/(@[^/]+\/)?[^/]+$/, ""));
}

function keep(path) {
  const entry = lock.packages[path];
  if (path in kept) return;
  kept[path] = entry;
  for (const name of Object.keys({ ...entry.dependencies, ...entry.optionalDependencies, ...entry.devDependencies })) {
    if (neverLoaded.test(name)) delete entry.dependencies[name];
    else keep(find(name, path));
  }
  // Without the address of a package, npm first reads the list of all its versions.
  const name = entry.name ?? path.split("node_modules/").pop();
  if (path) entry.resolved = `${registry}/${name}/-/${name.split("/").pop()}-${entry.version}.tgz`;
}

keep("");
require("fs").writeFileSync("package-lock.json", JSON.stringify({ ...lock, packages: kept }));
