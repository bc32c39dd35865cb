/** Tells whether a customer or the installation is small, without counting all rows of a large one. */
import type { Sql } from '../db/connection.ts'
import { ofCustomer, only, type Whose } from '../db/listing.ts'
import type { Tables } from '../tables.ts'

type OwnedTable = { [Name in keyof Tables]: 'customer_id' extends keyof Tables[Name] ? Name : never }
export type RowsMax = Partial<Record<OwnedTable[keyof Tables], number>>

export async function hasAtMost(sql: Sql, whose: Whose, rowsMax: RowsMax): Promise<boolean> {
  const condition = Object.entries(rowsMax)
    .map(
      ([table, max]) =>
        sql`not exists (select from ${sql(table)} where ${ofCustomer(sql, whose)} offset ${max})`,
    )
    .reduce((all, one) => sql`${all} and ${one}`)
  return only(await sql<{ holds: boolean }[]>`select ${condition} as holds`).holds
}
