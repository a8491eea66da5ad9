// Writes the files that one step of a procedure leaves for the next.
'use strict';

const fs = require('fs');
const path = require('path');

function sync(name) {
  const descriptor = fs.openSync(name, 'r');
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

/** After a power loss the file has the old text or the new one. Once this returns, the new one. */
function writeDurably(file, text) {
  fs.writeFileSync(`${file}.new`, text);
  sync(`${file}.new`);
  fs.renameSync(`${file}.new`, file);
  sync(path.dirname(file));
}

module.exports = {writeDurably};
