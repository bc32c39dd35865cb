/** The probes' central mail settings. settings/probe-mail.ts decrypts their logins. */
import { isReturnAddress } from '../../../common/wire/abilities.ts'
import type { MailSetting } from '../../../common/wire/probe-mail.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'

export type SealedLogin = Pick<Tables['probe_mail'], 'id' | 'key_id' | 'box'>
export type ProbeMailRow = SealedLogin &
  Pick<Tables['probe_mail'], 'probe_id' | 'is_trial'> &
  Narrowed<Tables['probe_mail'], { setting: MailSetting }>

const columns = (sql: Sql): Part => sql`id, probe_id, is_trial, setting, key_id, box`

/** The coordinator that waited for it has died. */
export const isAbandonedTrial = (sql: Sql): Part =>
  sql`(is_trial and created_at < now() - interval '2 minutes')`

/** Its saved setting, and the one that is being tried. */
export const readProbeMail = (sql: Sql, probeId: string): Promise<ProbeMailRow[]> =>
  sql<ProbeMailRow[]>`
    select ${columns(sql)} from probe_mail where probe_id = ${probeId} and not ${isAbandonedTrial(sql)}`

export const findSavedMail = async (sql: Sql, probeId: string): Promise<ProbeMailRow | undefined> =>
  (await readProbeMail(sql, probeId)).find(({ is_trial }) => !is_trial)

export async function saveProbeMail(sql: Sql, row: ProbeMailRow): Promise<void> {
  const { id, probe_id, is_trial, setting, key_id, box } = row
  await sql`
    insert into probe_mail (${columns(sql)})
    values (${id}, ${probe_id}, ${is_trial}, ${sql.json(setting)}, ${key_id}, ${box})
    on conflict (probe_id, is_trial) do update set id = excluded.id, setting = excluded.setting,
      key_id = excluded.key_id, box = excluded.box, created_at = now(), applied_at = null`
}

export async function noteMailApplied(sql: Sql, probeId: string, id: string): Promise<void> {
  await sql`
    update probe_mail set applied_at = now()
    where id = ${id} and probe_id = ${probeId} and applied_at is null`
}

export async function deleteMailTrial(sql: Sql, id: string): Promise<void> {
  await sql`delete from probe_mail where id = ${id} and is_trial`
}

export async function deleteProbeMail(sql: Sql, probeId: string): Promise<void> {
  await sql`delete from probe_mail where probe_id = ${probeId}`
}

export const lockLoginsWithKeys = (sql: Sql, keyIds: string[]): Promise<SealedLogin[]> =>
  sql<SealedLogin[]>`select id, key_id, box from probe_mail where key_id = any(${keyIds}::text[]) for update`

/** False if the setting has been replaced meanwhile. */
export async function replaceLogin(sql: Sql, { id, key_id, box }: SealedLogin): Promise<boolean> {
  return (await sql`update probe_mail set key_id = ${key_id}, box = ${box} where id = ${id}`).count > 0
}

type OtherProbe = Pick<Tables['probes'], 'id' | 'name' | 'return_address'> & { setting: MailSetting | null }

/** The other probes in service, with the address in use and the setting that they have or will get. */
export const listMailOfOthers = (sql: Sql, probeId: string): Promise<OtherProbe[]> =>
  sql<OtherProbe[]>`
    select p.id, p.name, p.return_address, m.setting from probes p
    left join probe_mail m on m.probe_id = p.id and not m.is_trial
    where p.retired_at is null and p.id <> ${probeId} order by p.name`

export async function approveAddress(sql: Sql, probeId: string, address: string): Promise<void> {
  await sql`
    update probes set approved_addresses = array_append(approved_addresses, ${address}::text)
    where id = ${probeId} and ${address}::text <> all(approved_addresses)`
}

/** A placeholder needs no approval, because no mail can go there. */
export async function isApprovedAddress(sql: Sql, probeId: string, address: string): Promise<boolean> {
  if (!isReturnAddress(address)) return true
  const rows = await sql`
    select from probes where id = ${probeId} and ${address}::text = any(approved_addresses || return_address)`
  return rows.length > 0
}

/** `probeNowMs`: by the probe's clock, which dates its tests and may be ahead. */
export async function saveReturnAddress(
  sql: Sql,
  probeId: string,
  address: string,
  probeNowMs: number,
): Promise<void> {
  await sql`
    update probes set return_address = ${address},
      return_address_since = greatest(now(), to_timestamp(${probeNowMs}::float8 / 1000))
    where id = ${probeId}`
  await sql`delete from probe_certificates where probe_id = ${probeId}`
}
