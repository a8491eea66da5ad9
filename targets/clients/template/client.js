// client.js IP PORT: the operations of @NAME@. See docs/your-own-client.md.
const {Fail, serve} = require('cleave_client');

const [ip, port] = process.argv.slice(2);

// Connect with your driver here, and switch its retries off.
async function connect() {
  const post = async (key, body) => {
    const request = {method: 'POST', body: JSON.stringify(body)};
    return (await fetch(`http://${ip}:${port}/${key}`, request)).json();
  };
  return {
    read: (key) => post(key, {}),
    write: (key, value) => post(key, {set: value}),
    async cas(key, [old, value]) {
      const observed = await post(key, {if: old, set: value});
      if (observed !== old) throw new Fail('mismatch', {observed});
    },
  };
}

serve(connect, (error) => error.cause?.code === 'ECONNREFUSED' && 'connection-refused');
