/** Sends a probe the operator's requests that wait for it, and stores its responses. */
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { readResult } from '../../common/wire/requests.ts'
import { open, seal } from '../../common/wire/seal.ts'
import { readOpenRequests, saveResponse } from '../store/fleet/requests.ts'
import type { HubContext, Session } from './context.ts'
import { signedBy } from './handshake.ts'

/** A request may be resent while it is running. The probe recognizes it by its id. */
export async function sendRequests({ database, keys }: HubContext, session: Session): Promise<void> {
  if (!session.capabilities.includes('requests')) return
  for (const { answer_by, ...body } of await readOpenRequests(database.system, session.probe.id)) {
    const request = await seal('request', body, {
      key: keys.signing,
      issuer: keys.installation,
      audience: session.probe.id,
      expiresAtMs: answer_by,
    })
    session.socket.sendFrame({ v: wireVersion, type: 'request', request })
  }
}

/** Accepts only the first response, and only if it is on time and from the probe that was asked. */
export async function receiveResponse(
  context: HubContext,
  { probe }: Session,
  frame: Extract<ProbeFrame, { type: 'response' }>,
): Promise<void> {
  const { system } = context.database
  const { body } = await open('response', frame.response, signedBy(context, probe))
  const request = (await readOpenRequests(system, probe.id)).find(({ id }) => id === body.id)
  if (request === undefined) return
  await saveResponse(
    system,
    body.id,
    'error' in body ? body : { result: readResult(request.kind, body.result) },
  )
}
