/** Sends a probe the discoveries that wait for it, and stores its reports. */
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { open, seal } from '../../common/wire/seal.ts'
import { readDiscoveriesToSend, saveDiscoveryResult } from '../store/monitors/discoveries.ts'
import type { HubContext, Session } from './context.ts'
import { signedBy } from './handshake.ts'

/** A request may be resent while it is running. The probe recognizes it by its id. */
export async function sendDiscoveries({ database, keys }: HubContext, session: Session): Promise<void> {
  if (!session.capabilities.includes('discovery')) return
  for (const { answer_by, ...body } of await readDiscoveriesToSend(database.system, session.probe.id)) {
    const request = await seal('discovery_request', body, {
      key: keys.signing,
      issuer: keys.installation,
      audience: session.probe.id,
      expiresAtMs: answer_by,
    })
    session.socket.sendFrame({ v: wireVersion, type: 'discover', request })
  }
}

export async function receiveDiscovery(
  context: HubContext,
  { probe }: Session,
  frame: Extract<ProbeFrame, { type: 'discovered' }>,
): Promise<void> {
  const { body } = await open('discovery_report', frame.report, signedBy(context, probe))
  await saveDiscoveryResult(context.database.system, probe.id, body)
}
