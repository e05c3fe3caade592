/** `main.mjs GROUP` prints the result of each probe of a group, and `main.mjs ends NAME` ends in one way. */
const [group, name] = process.argv.slice(2);
const { default: probes } = await import(`./${group}.mjs`);
if (name !== undefined) await probes[name]();
else {
  for (const [title, probe] of Object.entries(probes)) {
    const result = await Promise.resolve()
      .then(probe)
      .catch((error) => `FAILED ${error.stack}`);
    console.log(JSON.stringify([title, result]));
  }
  process.exit();
}
