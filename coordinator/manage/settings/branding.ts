import { readLogo } from '../../core/settings/logo.ts'
import { announce } from '../../store/db/announce.ts'
import { type Branding, readBranding, saveBranding } from '../../store/settings/branding.ts'
import { type Actor, audit, type Tx } from '../actor.ts'
import { fieldError } from '../errors.ts'

export async function changeBranding(tx: Tx, actor: Actor, change: Partial<Branding>): Promise<Branding> {
  const read = typeof change.logo === 'string' ? readLogo(change.logo) : {}
  if ('error' in read) throw fieldError('logo', String(read.error))
  await saveBranding(tx.sql, { ...change, ...read })
  await announce(tx.sql, 'status_page', { id: null })
  const detail = { ...change, ...('logo' in read && { logo: 'replaced' }) }
  await audit(tx, actor, 'branding.change', { id: 'installation' }, detail)
  return await readBranding(tx.sql)
}
