// On any target with registers: one thread counts upwards, so no read may go back in time.
const {anomaly, op} = require('cleave_workload');

module.exports = {
  * ops(t) {
    for (let n = 1; n <= 200; n++) {
      const done = yield t.index === 0 ? op('write', n) : op('read');
      // A write with an unknown outcome may take effect after the next one.
      if (done.type === 'info') return;
    }
  },

  * check(h) {
    const count = (one) => (one.f === 'write' ? one.value : one.result) ?? 0;
    const byReturn = h.ok().sort((a, b) => a.ret - b.ret);
    let highest;
    for (const read of h.ok('read')) {
      while (byReturn[0].before(read)) {
        const done = byReturn.shift();
        if (!highest || count(done) > count(highest)) highest = done;
      }
      if (highest && count(read) < count(highest)) {
        yield anomaly('went-back', `The counter had reached ${count(highest)}, and a later read ` +
                      `saw ${read.result}.`, highest, read);
      }
    }
  },
};
