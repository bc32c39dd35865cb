/** Prints whether V8 keeps wide rows as fast objects. Run it with `--allow-natives-syntax` and an address. */
import { runInThisContext } from 'node:vm'
import { connect, type Sql } from '../../../coordinator/store/db/connection.ts'
import { adminSession } from './address.ts'

const isFast: (row: unknown) => boolean = runInThisContext('(row) => %HasFastProperties(row)')

async function readTwice(sql: Sql, prefix: string) {
  const columns = Array.from({ length: 30 }, (_, n) => `${n} as ${prefix}_${n}`).join()
  await sql`select ${sql.unsafe(columns)}`
  const [row = {}] = await sql`select ${sql.unsafe(columns)}`
  return { columns: Object.keys(row).length, isFast: isFast(row) }
}

const pool = connect(JSON.parse(process.argv[2] ?? ''), adminSession)
const alone = await readTwice(pool, 'alone')
const inTransaction = await pool.begin((sql) => readTwice(sql, 'inside'))
console.log(JSON.stringify({ alone, inTransaction }))
await pool.end()
