// Two bugs with one message. The runtime's last line is its version.
function cut(log) {
  return log[process.pid].term;
}

function vote(log) {
  return log[0].term;
}

console.log(process.argv[2] === 'cut' ? cut([]) : vote([]));
