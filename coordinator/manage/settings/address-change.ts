/** Announces a new address of the installation. The hub passes it on to the probes in their manifests. */
import { errorMessage, MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { linkLengthMax } from '../../../common/wire/address-change.ts'
import { type AddressChange, type OutsideUse, probeLinkOf } from '../../core/fleet/address-change.ts'
import { readPublicUrl } from '../../settings/public-url.ts'
import { sealSetting } from '../../settings/stored.ts'
import { announce } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { lockSettings, saveSetting } from '../../store/settings/settings.ts'
import { type Actor, audit, type Tx } from '../actor.ts'
import { fieldError } from '../errors.ts'
import { readStored } from './settings.ts'

const subject = { id: 'installation' }

/** Also accepts the probe link, which people copy from MAILSCOUT_COORDINATORS. */
function readNewAddress(typed: string): string {
  try {
    const url = readPublicUrl(typed.trim().replace(/^ws(s?:\/\/)/i, 'http$1')).replace(/\/probe$/, '')
    if (!url.startsWith('https:'))
      throw new Error('must begin with https://, because probes move only over TLS')
    if (probeLinkOf(url).length > linkLengthMax || url.includes('@'))
      throw new Error('is not a usable address')
    return url
  } catch (error) {
    throw fieldError('url', errorMessage(error))
  }
}

async function lockChange(tx: Tx): Promise<AddressChange | null> {
  await lockSettings(tx.sql)
  return (await readStored(tx)).address_change
}

async function save(tx: Tx, change: AddressChange | null): Promise<void> {
  await saveSetting(tx.sql, sealSetting(tx.secretKeys(), 'address_change', change))
  await announce(tx.sql, 'settings')
}

export async function announceAddress(
  tx: Tx,
  actor: Actor,
  typed: string,
  publicUrl: string,
): Promise<AddressChange> {
  const to = readNewAddress(typed)
  const before = await lockChange(tx)
  if (before?.to === to) return before
  const from = publicUrl === to ? (before?.to ?? null) : publicUrl
  const change = {
    id: uuidv7(tx.runtime),
    from,
    to,
    announced_ms: await databaseNowMs(tx.sql),
    confirmed: [],
  }
  await save(tx, change)
  await audit(tx, actor, 'settings.announce_address', subject, { from, to })
  return change
}

export async function confirmUses(tx: Tx, actor: Actor, uses: readonly OutsideUse[]): Promise<AddressChange> {
  const before = await lockChange(tx)
  if (before === null) throw new MailscoutError('CONFLICT', 'No new address has been announced')
  const change = { ...before, confirmed: [...new Set(uses)] }
  await save(tx, change)
  await audit(tx, actor, 'settings.confirm_address', subject, { to: change.to, confirmed: change.confirmed })
  return change
}

/** Probes keep an address that they have learned, and stop trying one that has not worked. */
export async function endAddressChange(tx: Tx, actor: Actor): Promise<void> {
  const before = await lockChange(tx)
  if (before === null) return
  await save(tx, null)
  await audit(tx, actor, 'settings.end_address_change', subject, { to: before.to })
}
