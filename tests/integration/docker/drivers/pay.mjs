// Pays orders in all four ways with a pool of node-postgres, and retries blindly.
// Arguments: URL, a file that stops it.
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';

const { Pool } = createRequire(import.meta.url)('pg'); // This looks in NODE_PATH too.

const [connectionString, stop] = process.argv.slice(2);
const pool = new Pool({ connectionString, query_timeout: 10_000 });
pool.on('error', () => console.log('closed'));
pool.on('connect', (client) => client.on('error', () => {}));

async function pay(client, order) {
  if (order % 2) await client.query('BEGIN');
  if (order % 4 < 2) await client.query(`INSERT INTO payments VALUES (${order})`);
  else await client.query('INSERT INTO payments VALUES ($1)', [order]);
  if (order % 2) await client.query('COMMIT');
}

let orders = 0;
async function work() {
  for (let order = ++orders; ;) {
    let client;
    try {
      client = await pool.connect();
      await pay(client, order);
      client.release();
      if (existsSync(stop)) return;
      order = ++orders;
    } catch (error) {
      console.log(error.severity ? error.code : 'closed');
      client?.release(true);
    }
  }
}
Promise.all([work(), work(), work()]).then(() => process.exit());
