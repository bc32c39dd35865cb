/** The operator's name and logo. */
import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'

/** `logo`: a PNG or JPEG as a data URL. */
export type Branding = Pick<Tables['branding'], 'name' | 'logo'>

export async function readBranding(sql: Sql): Promise<Branding> {
  const [row] = await sql<Branding[]>`select name, logo from branding`
  return row ?? { name: null, logo: null }
}

/** Omitted fields are unchanged. */
export async function saveBranding(sql: Sql, change: Partial<Branding>): Promise<void> {
  if (Object.keys(change).length === 0) return
  await sql`insert into branding ${sql(change)} on conflict (id) do update set ${sql(change)}`
}
