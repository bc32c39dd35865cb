/**
 * Sends a probe the discoveries, domain checks and operator's requests that wait for it, and stores its
 * answers. A request may be resent while it is running. The probe recognizes it by its id.
 */
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { readResult } from '../../common/wire/requests.ts'
import { open, seal } from '../../common/wire/seal.ts'
import { readOpenRequests, saveResponse } from '../store/fleet/requests.ts'
import { readDiscoveriesToSend, saveDiscoveryResult } from '../store/monitors/discoveries.ts'
import type { HubContext, Session } from './context.ts'
import { takeDomainChecks } from './domain-checks.ts'
import { signedBy } from './handshake.ts'

/** `name`: as in the announcement to the probe's session. */
const requestTypes = [
  {
    name: 'discoveries',
    frame: 'discover',
    document: 'discovery_request',
    read: ({ database }: HubContext, { probe }: Session) => readDiscoveriesToSend(database.system, probe.id),
  },
  {
    name: 'domains',
    frame: 'check_domain',
    document: 'domain_check_request',
    read: takeDomainChecks,
  },
  {
    name: 'requests',
    frame: 'request',
    document: 'request',
    read: ({ database }: HubContext, { probe }: Session) => readOpenRequests(database.system, probe.id),
  },
] as const

export async function sendRequests(
  context: HubContext,
  session: Session,
  wanted: { [Name in (typeof requestTypes)[number]['name']]?: true },
): Promise<void> {
  const { keys } = context
  const signer = { key: keys.signing, issuer: keys.installation, audience: session.probe.id }
  for (const { name, frame, document, read } of requestTypes) {
    if (!wanted[name]) continue
    for (const { answer_by, ...body } of await read(context, session)) {
      const request = await seal(document, body, { ...signer, expiresAtMs: answer_by })
      session.socket.sendFrame({ v: wireVersion, type: frame, request })
    }
  }
}

/** Accepts only the first answer, and only if it is on time and from the probe that was asked. */
export async function receiveAnswer(
  context: HubContext,
  { probe }: Session,
  frame: Extract<ProbeFrame, { type: 'discovered' | 'response' }>,
): Promise<void> {
  const { system } = context.database
  const signer = signedBy(context, probe)
  if (frame.type === 'discovered') {
    const { body } = await open('discovery_report', frame.report, signer)
    return await saveDiscoveryResult(system, probe.id, body)
  }
  const { body } = await open('response', frame.response, signer)
  const request = (await readOpenRequests(system, probe.id)).find(({ id }) => id === body.id)
  if (request === undefined) return
  const response = 'error' in body ? body : { result: readResult(request.kind, body.result) }
  await saveResponse(system, body.id, response)
}
