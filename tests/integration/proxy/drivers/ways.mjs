// The ways to write of node-postgres. test_drivers.py describes the dialogue.
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream/promises';

const require = createRequire(import.meta.url);
const pg = require('pg');
const Cursor = require('pg-cursor');
const copy = require('pg-copy-streams');
const text = 'INSERT INTO t (a) VALUES ($1), (2) RETURNING a';

const writes = {
  simple: (link) => link.query('INSERT INTO t (a) VALUES (1); UPDATE t SET a = 2'),
  values: (link) => link.query(text, [1]),
  named: (link) => link.query({ name: 'add', text, values: [1], rowMode: 'array' }),
  function: (link) => link.query('SELECT pay($1)', [1]),
  copy: (link) => pipeline(['1\n'], link.query(copy.from('COPY t (a) FROM STDIN'))),
  cursor: (link) =>
    new Promise((resolve, reject) => {
      const cursor = link.query(new Cursor(text, [1]));
      // The cursor has its rows before the commit, so only the connection hears of an error.
      link.on('error', reject).connection.on('errorMessage', reject);
      cursor.on('end', resolve).read(9).catch(reject);
    }),
};
const ways = { ...writes };
for (const [name, write] of Object.entries(writes))
  ways[`${name} in a block`] = async (link) => {
    await link.query('BEGIN');
    await write(link);
    await link.query('COMMIT');
  };

console.log(Object.keys(ways).join(';'));
for await (const name of createInterface({ input: process.stdin })) {
  const link = new pg.Client(process.env.DATABASE_URL).on('error', () => undefined);
  await link.connect();
  console.log(await ways[name](link).then(() => 'ok', String));
  await link.end();
}
