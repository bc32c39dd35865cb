import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { writeEnrolmentToken } from '../../../common/wire/enrolment-token.ts'
import { sha256 } from '../../../common/wire/keys.ts'
import type { NewProbe, ProbeChange, TokenRequest } from '../../contract/fleet/probes.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import { deleteProbeMail } from '../../store/fleet/probe-mail.ts'
import {
  forgetProbeKey,
  insertProbe,
  lockProbe,
  type ProbeRow,
  reassignMonitorsOf,
  retireProbe,
  setEnrolmentToken,
  updateProbe,
} from '../../store/fleet/probes.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { found, withFreeName } from '../errors.ts'

/** Only the hash of `token` is stored, so it cannot be shown again. */
export type Enrollment = { row: ProbeRow; token: string }

export async function createProbe(tx: Tx, actor: Actor, input: Static<typeof NewProbe>): Promise<Enrollment> {
  const probe = { id: uuidv7(tx.runtime), asn: null, provider: null, ...input }
  await withFreeName('probe', () => insertProbe(tx.sql, probe))
  await audit(tx, actor, 'probe.create', probe, input)
  return await newToken(tx, probe.id)
}

export async function changeProbe(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof ProbeChange>,
): Promise<ProbeRow> {
  const { sql } = tx
  const row = found(await withFreeName('probe', () => updateProbe(sql, id, change)), 'probe')
  // In its new region or network it may share a failure domain with other locations of a monitor.
  if (change.region !== undefined || change.asn !== undefined) {
    await reassignMonitorsOf(sql, id)
    await announce(sql, 'assign')
  }
  await announce(sql, 'live', { kind: 'probe', customer_id: null, id })
  await audit(tx, actor, 'probe.change', row, change)
  return row
}

export async function renewEnrollment(
  tx: Tx,
  actor: Actor,
  { id, reset = false }: ById & Static<typeof TokenRequest>,
): Promise<Enrollment> {
  const row = await lockedProbe(tx.sql, id)
  if (row.retired_at !== null)
    throw new MailscoutError('CONFLICT', 'This probe is retired: create another one')
  if (row.enrolled_at !== null) {
    if (!reset)
      throw new MailscoutError(
        'CONFLICT',
        'This probe has enrolled. Send "reset": true to revoke its key and enroll it again',
      )
    await forgetProbeKey(tx.sql, id)
    await announce(tx.sql, 'probe', { probe_id: id })
  }
  await audit(tx, actor, 'probe.enrolment_token', row, { reset })
  return await newToken(tx, id)
}

export async function removeProbe(tx: Tx, actor: Actor, { id }: ById): Promise<ProbeRow> {
  const { sql } = tx
  await lockedProbe(sql, id)
  const row = await retireProbe(sql, id)
  await deleteProbeMail(sql, id)
  await announce(sql, 'assign')
  await announce(sql, 'probe', { probe_id: id })
  await announce(sql, 'live', { kind: 'probe', customer_id: null, id })
  await audit(tx, actor, 'probe.retire', row)
  return row
}

export const lockedProbe = async (sql: Sql, id: string): Promise<ProbeRow> =>
  found(await lockProbe(sql, id), 'probe')

export async function newToken({ sql, runtime, keys }: Tx, id: string): Promise<Enrollment> {
  const token = writeEnrolmentToken(runtime.randomBytes(32), keys.rootKid)
  await setEnrolmentToken(sql, id, sha256(token))
  await announce(sql, 'live', { kind: 'probe', customer_id: null, id })
  return { row: await lockedProbe(sql, id), token }
}
