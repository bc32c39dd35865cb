/** The operator's name and logo, for reports and status pages. */
import type { Sql } from '../db/connection.ts'

/** `logo`: a PNG or JPEG as a data URL. */
export type Branding = { name: string | null; logo: string | null }

export async function readBranding(sql: Sql): Promise<Branding> {
  const [row] = await sql<Branding[]>`select name, logo from branding`
  return row ?? { name: null, logo: null }
}
