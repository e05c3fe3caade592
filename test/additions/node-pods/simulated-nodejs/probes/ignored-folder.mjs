/** Prints the first change that a watch reports, although an ignored folder has changed before. */
import fs from 'node:fs';

const folder = process.env.FOLDER;
fs.mkdirSync(`${folder}/skipped`);
const watcher = fs.watch(folder, { recursive: true, ignore: 'skipped' }, (_, name) => {
  console.log(name);
  watcher.close();
  process.exit();
});
for (const name of ['skipped/a', 'z']) fs.writeFileSync(`${folder}/${name}`, '');
