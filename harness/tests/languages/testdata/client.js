// The client of languages_test.py, which says what it does.
const fs = require('node:fs');
const {Fail, serve} = require('cleave_client');

serve(async () => {
  fs.appendFileSync('connections', '.');
  const number = fs.statSync('connections').size;
  if (fs.existsSync('refuse')) throw new Error('refused');
  if (fs.existsSync('stall')) await new Promise(() => {});
  while (fs.existsSync('slow')) await new Promise((resolve) => setTimeout(resolve, 10));
  return {
    servedBy: 'n2',
    read() {
      console.log('noise');
      return number;
    },
    txn: (key, value) => [String(key), value],
    cas(key) {
      if (key === 'empty') throw new Fail('mismatch', {observed: null});
      return false;
    },
    async write(key) {
      if (key === 'fail') throw new Fail('conflict');
      if (key === 'definite') throw new RangeError();
      if (key === 'other') throw new Error();
      if (key === 'reset') throw Object.assign(new Error(), {code: 'ECONNRESET'});
      if (key === 'typo') throw new ReferenceError();
      if (key === 'hang') await new Promise(() => {});
      return 1n;
    },
  };
}, (error) => error instanceof RangeError && 'abort');
