/** Notes a failed handshake for the probe that it named, and words the reason for that probe's log. */
import { errorMessage, isMailscoutError, MailscoutError } from '../../common/errors.ts'
import { glanceAtFrame } from '../../common/wire/frames.ts'
import { type LinkRefusalCode, linkRefusalCode, linkRefusals } from '../core/fleet/link-refusal.ts'
import { announce } from '../store/db/announce.ts'
import { findStanding, noteLinkRefusal } from '../store/fleet/link-refusals.ts'
import { noteUnknownProbe } from '../store/operations/restores.ts'
import type { HubContext } from './context.ts'
import type { Connection } from './session.ts'

/** For the others, the handshake's own message says more, such as by how much a clock is wrong. */
const reworded: readonly LinkRefusalCode[] = ['key_unknown', 'not_enrolled', 'retired']

/** Returns the error to send. Its code stays, because the probe decides by it. Never throws. */
export async function explainRefusal(
  { database, logger }: HubContext,
  { address, challenged }: Pick<Connection, 'address' | 'challenged'>,
  frameText: string,
  error: unknown,
): Promise<unknown> {
  const { type, probeId: named } = glanceAtFrame(frameText)
  const probeId = challenged?.probe.id ?? named
  if (probeId === undefined || !isMailscoutError(error)) return error
  try {
    const standing = await findStanding(database.system, probeId)
    if (standing === undefined) {
      await noteUnknownProbe(database.system, probeId, address)
      return error
    }
    const code = linkRefusalCode(standing, error.code, type === 'error')
    if (await noteLinkRefusal(database.system, probeId, { code, address }))
      await announce(database.system, 'live', { kind: 'probe', customer_id: null, id: probeId })
    if (!reworded.includes(code)) return error
    const { reason, remedy } = linkRefusals[code]
    return new MailscoutError(error.code, `The probe was refused: ${reason}. ${remedy}`, { cause: error })
  } catch (failure) {
    logger.error({ err: failure }, `probe link: ${errorMessage(failure)}`)
    return error
  }
}
