// save.mjs PACKAGE setup|run|check DIR: replaces a file. It must always be one whole version, which
// is all that such a package promises.
import fs from "node:fs";
import process from "node:process";

const [name, verb, folder] = process.argv.slice(2);
const {default: write} = await import(name);
const file = `${folder}/state.json`;
const text = (number) => JSON.stringify({number, padding: `${number}.`.repeat(2000)});
const found = verb === "setup" ? text(0) : fs.readFileSync(file, "utf8");
const held = JSON.parse(found).number;

if (found !== text(held)) throw new Error("the file is a mix of two versions");
if (verb === "setup") write.sync(file, found);
for (let step = 1; verb === "run" && step <= 10; step++) {
  write.sync(file, text(held + step));
  process.stdout.write(`saved ${held + step}\n`);
}
