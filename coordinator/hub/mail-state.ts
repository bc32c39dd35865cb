/**
 * What follows from a probe's report on its mail settings. To change its return address, it asks for a
 * certificate in one health report, and says in another that it uses it.
 */
import { isReturnAddress } from '../../common/wire/abilities.ts'
import { wireVersion } from '../../common/wire/frames.ts'
import type { MailState } from '../../common/wire/probe-mail.ts'
import { otherUserOf } from '../core/fleet/mail-change.ts'
import { reconsider } from '../flow/fleet/health.ts'
import { audit, systemActor } from '../manage/actor.ts'
import { saveCertificate } from '../store/fleet/probe-link.ts'
import {
  findSavedMail,
  listMailOfOthers,
  noteMailApplied,
  saveReturnAddress,
} from '../store/fleet/probe-mail.ts'
import type { HubContext, Session } from './context.ts'

const certify = ({ keys }: HubContext, { probe }: Session, returnAddress: string) =>
  keys.certifyProbe({ id: probe.id, x: probe.public_key, returnAddress })

const isFree = async ({ database }: HubContext, { probe }: Session, return_address: string) =>
  otherUserOf({ return_address }, await listMailOfOthers(database.system, probe.id)) === undefined

export async function takeMailState(context: HubContext, session: Session, mail: MailState): Promise<void> {
  await offerCertificate(context, session, mail)
  if (mail.setting_id === null || mail.setting_id === session.mailSettingId) return
  await noteMailApplied(context.database.system, session.probe.id, mail.setting_id)
  session.mailSettingId = mail.setting_id
}

/** The probe's page says why if there is none (api/fleet/probe-mail-view.ts). */
async function offerCertificate(context: HubContext, session: Session, mail: MailState): Promise<void> {
  const { system } = context.database
  const { probe, socket } = session
  const { wanted_address: address, source } = mail
  if (address === null || !(await isFree(context, session, address))) return
  const isOfHost = source === 'host'
  // The host's settings change only with a restart, and the others are the operator's.
  const isExpected = isOfHost
    ? !session.hasHostCertificate
    : !isReturnAddress(address) || address === (await findSavedMail(system, probe.id))?.setting.return_address
  const issued = isExpected ? certify(context, session, address) : null
  if (issued === null) return
  if (isOfHost) {
    await audit({ ...context, sql: system }, systemActor, 'probe.certify', probe, { return_address: address })
    session.hasHostCertificate = true
  }
  socket.sendFrame({ v: wireVersion, type: 'certificate', certificate: issued.certificate })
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
  if (address === probe.return_address || !(await isFree(context, session, address))) return
  const issued = certify(context, session, address)
  if (issued === null) return
  await context.database.system.begin(async (sql) => {
    await reconsider(sql, probe.id)
    await saveReturnAddress(sql, probe.id, address, probeNowMs)
    await saveCertificate(sql, probe.id, issued)
    const return_address = isReturnAddress(address) ? address : null
    await audit({ ...context, sql }, systemActor, 'probe.return_address', probe, { return_address, source })
  })
  session.probe = { ...probe, return_address: address }
}
