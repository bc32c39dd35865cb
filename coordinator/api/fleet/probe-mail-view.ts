/** Compares a probe's saved mail settings with what it reports. */
import { isReturnAddress } from '../../../common/wire/abilities.ts'
import type { ProbeMail } from '../../contract/fleet/probe-mail.ts'
import { otherUserOf } from '../../core/fleet/mail-change.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { readSavedMail } from '../../manage/fleet/probe-mail.ts'
import { showMail } from '../../manage/fleet/read-probe-mail.ts'
import { isApprovedAddress, listMailOfOthers } from '../../store/fleet/probe-mail.ts'
import type { ProbeRow } from '../../store/fleet/probes.ts'
import type { ApiContext } from '../context.ts'

export const offlineRootKey = 'The root key is offline, so no other return address can be certified'

export const isRootKeyOffline = ({ keys }: ApiContext): boolean => keys.certifiedUntilMs !== undefined

export const addressOf = ({ return_address: address }: ProbeRow): string | null =>
  address !== null && isReturnAddress(address) ? address : null

export function sourceOf({ setup }: ApiContext, probe: ProbeRow): ProbeMail['source'] {
  if (probe.retired_at !== null) return 'unknown'
  if (probe.id === builtInProbeId) return setup.builtIn?.mailVariable ? 'host' : 'built_in'
  if (probe.enrolled_at === null) return 'unknown'
  return probe.health?.mail?.source ?? 'unknown'
}

export async function showProbeMail(context: ApiContext, probe: ProbeRow): Promise<ProbeMail> {
  const saved = await readSavedMail({ ...context, sql: context.database.system }, probe.id)
  const source = sourceOf(context, probe)
  const { mail, abilities } = probe.health ?? {}
  const address = abilities?.return_mail === false ? null : addressOf(probe)
  const hasListener = mail?.has_listener ?? probe.health?.inbox_source?.kind === 'listener'
  const savedId = probe.id === builtInProbeId ? context.settings.builtInMail.id : saved.id
  const isCentral = source === 'central' || source === 'built_in'
  const isBehind = isCentral && savedId !== null && savedId !== mail?.setting_id
  const wanted = source === 'host' ? mail?.wanted_address : null
  const isWaiting = wanted && !(await isApprovedAddress(context.database.system, probe.id, wanted))
  return {
    source,
    setting: showMail(saved),
    in_effect: {
      method: address === null ? 'none' : hasListener ? 'inbox' : 'account',
      address,
      relay: abilities?.relay ?? null,
    },
    is_pending: isBehind || Boolean(mail?.wanted_address),
    problem: source === 'unknown' ? null : await problemOf(context, probe, savedId),
    address_to_accept: isWaiting ? wanted : null,
    host_per_hour: mail?.host_per_hour ?? null,
  }
}

async function problemOf(
  context: ApiContext,
  probe: ProbeRow,
  savedId: string | null,
): Promise<string | null> {
  const { mail, abilities } = probe.health ?? {}
  if (mail?.wanted_address) {
    if (isRootKeyOffline(context)) return `${offlineRootKey}.`
    const others = await listMailOfOthers(context.database.system, probe.id)
    const user = otherUserOf({ return_address: mail.wanted_address }, others)
    if (user !== undefined) return `${mail.wanted_address} is used by the probe ${user}: each needs its own.`
  }
  if (mail?.setting_id && savedId === null)
    return 'The probe has settings that are not stored here, as after restoring a backup. Enter them again.'
  return mail?.problem ?? abilities?.relay_problem ?? null
}
