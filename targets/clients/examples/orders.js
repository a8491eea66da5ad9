// No flight is overbooked. Each key is a flight. See docs/your-own-workload.md.
const pg = require('pg');
const {Fail, anomaly, op} = require('cleave_workload');

const SEATS = 3;

class Client {
  // After these errors nothing has happened. After any other the outcome is unknown.
  static definite = (error) => error.code === '40001' && 'conflict';

  constructor(store) {
    this.db = new pg.Client(store.url);  // The URL carries the level of --isolation.
  }

  connect() {
    return this.db.connect();
  }

  close() {
    return this.db.end();
  }

  setup() {
    return this.db.query(
        'CREATE TABLE seats (flight text, guest int, PRIMARY KEY (flight, guest))');
  }

  async book(flight, guest) {
    await this.db.query('BEGIN');
    const full = (await this.read(flight)).length >= SEATS;
    if (!full) await this.db.query('INSERT INTO seats VALUES ($1, $2)', [flight, guest]);
    await this.db.query('COMMIT');
    if (full) throw new Fail('sold-out');
  }

  async read(flight) {
    const {rows} = await this.db.query('SELECT guest FROM seats WHERE flight = $1', [flight]);
    return rows.map((row) => row.guest);
  }
}

module.exports = {
  Client,

  * ops(t) {
    for (let i = 0; i < 2; i++) yield op('book', t.unique());
  },

  * final() {
    yield op('read');
  },

  * check(h) {
    const booked = h.ok('book');
    if (booked.length > SEATS) {
      yield anomaly('overbooked', `${booked.length} guests got one of ${SEATS} seats.`, booked);
    }
    for (const read of h.ok('read')) {
      for (const lost of booked.filter((book) => !read.result.includes(book.value))) {
        yield anomaly('lost', `The booking of guest ${lost.value} is gone.`, lost, read);
      }
    }
  },
};
