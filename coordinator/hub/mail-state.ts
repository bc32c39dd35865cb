/**
 * What follows from a probe's report on its mail settings. To change its return address, it asks for a
 * certificate in one health report, and says in another that it uses it.
 */
import { isReturnAddress } from '../../common/wire/abilities.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import type { MailState } from '../../common/wire/probe-mail.ts'
import { otherUserOf } from '../core/fleet/mail-change.ts'
import { builtInProbeId } from '../core/operations/built-in.ts'
import { reconsider } from '../flow/fleet/health.ts'
import { audit, systemActor } from '../manage/actor.ts'
import { forgetBuiltInChecks } from '../store/fleet/built-in-probe.ts'
import { saveCertificate } from '../store/fleet/probe-link.ts'
import {
  approveAddress,
  isApprovedAddress,
  listMailOfOthers,
  noteMailApplied,
  saveReturnAddress,
} from '../store/fleet/probe-mail.ts'
import type { HubContext, Session } from './context.ts'

/** Only an address that an operator has chosen: a stolen probe must not direct replies at others. */
async function mayUse({ database, settings }: HubContext, probeId: string, address: string) {
  // Earlier releases stored this account without approving its address.
  if (probeId === builtInProbeId && address === settings.builtInMail.return_address) return true
  if (!(await isApprovedAddress(database.system, probeId, address))) return false
  const others = await listMailOfOthers(database.system, probeId)
  return otherUserOf({ return_address: address }, others) === undefined
}

async function certify(context: HubContext, { probe }: Session, address: string) {
  if (!(await mayUse(context, probe.id, address))) return null
  return context.keys.certifyProbe({ id: probe.id, x: probe.public_key, returnAddress: address })
}

export async function takeMailState(context: HubContext, session: Session, mail: MailState): Promise<void> {
  await offerCertificate(context, session, mail)
  if (mail.setting_id === null || mail.setting_id === session.mailSettingId) return
  await noteMailApplied(context.database.system, session.probe.id, mail.setting_id)
  if (session.probe.id === builtInProbeId && session.mailSettingId !== undefined)
    await forgetBuiltInChecks(context.database.system)
  session.mailSettingId = mail.setting_id
}

/** The probe's page says why if there is none (api/fleet/probe-mail-view.ts). */
async function offerCertificate(context: HubContext, session: Session, mail: MailState): Promise<void> {
  const issued = mail.wanted_address && (await certify(context, session, mail.wanted_address))
  if (issued)
    session.socket.sendFrame({ v: wireVersion, type: 'certificate', certificate: issued.certificate })
}

/**
 * Call before the batch's results are stored. Otherwise a timeout would be evaluated as if it came from the
 * old address, which the responder is known to answer.
 */
export async function followReturnAddress(
  context: HubContext,
  session: Session,
  { certified_address: address, source }: MailState,
  probeNowMs: number,
): Promise<void> {
  const { probe } = session
  if (address === probe.return_address) return
  const issued = await certify(context, session, address)
  if (issued === null) return
  await context.database.system.begin(async (sql) => {
    await reconsider(sql, probe.id)
    // It may go back to the address that it enrolled with.
    await approveAddress(sql, probe.id, probe.return_address)
    await saveReturnAddress(sql, probe.id, address, probeNowMs)
    await saveCertificate(sql, probe.id, issued)
    const return_address = isReturnAddress(address) ? address : null
    await audit({ ...context, sql }, systemActor, 'probe.return_address', probe, { return_address, source })
  })
  session.probe = { ...probe, return_address: address }
}
