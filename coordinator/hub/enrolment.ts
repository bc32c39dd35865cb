/** Enrollment of new probes. A refusal is also noted for the probe that its token was issued for. */
import { decodeJwt } from 'jose'
import { isMailscoutError, MailscoutError } from '../../common/errors.ts'
import { batchAgeMsMax } from '../../common/limits.ts'
import { publicKeyFromX, thumbprint } from '../../common/mail/jws.ts'
import type { Enrolment } from '../../common/wire/documents.ts'
import { readEnrolmentToken } from '../../common/wire/enrolment-token.ts'
import { type CoordinatorFrame, type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { sha256 } from '../../common/wire/keys.ts'
import { datedAheadMs, open } from '../../common/wire/seal.ts'
import type { RefusalCode } from '../core/fleet/probe-fact.ts'
import { announce } from '../store/db/announce.ts'
import type { Sql } from '../store/db/connection.ts'
import { noteRefusal } from '../store/fleet/enrolment-refusals.ts'
import { findEnrolment, saveEnrolment } from '../store/fleet/probe-link.ts'
import type { HubContext } from './context.ts'
import { currentCertificate } from './handshake.ts'

type EnrolFrame = Extract<ProbeFrame, { type: 'enrol' }>
type Refused = { refusal: RefusalCode; message: string }

const refusal = (message: string) => new MailscoutError('ENROLMENT_REFUSED', message)

/** `address`: where the request comes from. */
export async function enrol(
  context: HubContext,
  frame: EnrolFrame,
  address: string | null = null,
): Promise<CoordinatorFrame> {
  const { database } = context
  const request = await readRequest(context, frame, address)
  const answer = await database.system.begin((sql) => bind(context, sql, request, frame.version))
  if (!('refusal' in answer)) return answer
  const probeId = await noteRefusal(database.system, sha256(request.token), { code: answer.refusal, address })
  throw refusal(
    probeId === undefined
      ? 'The enrollment token is unknown: copy it again from the response that created the probe'
      : answer.message,
  )
}

async function readRequest(
  { keys, database, runtime }: HubContext,
  frame: EnrolFrame,
  address: string | null,
): Promise<Enrolment> {
  const key = publicKeyFromX(frame.x)
  const kid = thumbprint(frame.x)
  const nowMs = runtime.wallMs()
  const { body } = await open('enrolment', frame.enrolment, {
    trustedKey: (named) => (named === kid ? key : undefined),
    issuer: kid,
    audience: keys.installation,
    nowMs,
    maxAgeMs: batchAgeMsMax,
  }).catch(async (error: unknown) => {
    const isOld = isMailscoutError(error) && error.code === 'DOCUMENT_EXPIRED'
    if (!isOld && datedAheadMs(error, nowMs) === null) throw error
    const token = decodeJwt<{ body?: { token?: unknown } }>(frame.enrolment).body?.token
    if (typeof token === 'string')
      await noteRefusal(database.system, sha256(token), { code: 'clock_wrong', address })
    throw error
  })
  if (body.x !== frame.x) throw refusal('The enrollment names a key other than the one that signed it')
  if (readEnrolmentToken(body.token).rootKid !== keys.rootKid)
    throw refusal('The enrollment token belongs to another installation')
  return body
}

/**
 * Binds a new probe's key to the record that its token was created for. Only the same key may reuse the
 * token, in case our response was lost.
 */
async function bind(
  context: HubContext,
  sql: Sql,
  { token, x, return_address }: Enrolment,
  version: string,
): Promise<CoordinatorFrame | Refused> {
  const row = await findEnrolment(sql, sha256(token))
  if (row === null)
    return { refusal: 'replaced', message: 'The enrollment token has been replaced: use the newest one' }
  const { id, name, public_key } = row
  if (public_key !== null && public_key !== x)
    return {
      refusal: 'used',
      message:
        `The token has been used: probe ${name} has enrolled with another key. If it has lost its ` +
        'DATA_DIR, put that back, or re-enroll it with a new token',
    }
  if (row.expired && public_key === null)
    return { refusal: 'expired', message: 'The enrollment token has expired: create a new one' }
  const kid = thumbprint(x)
  await saveEnrolment(sql, { id, x, kid, returnAddress: return_address, version })
  const certificate = await currentCertificate(context, sql, { id, public_key: x, return_address })
  await announce(sql, 'live', { kind: 'probe', customer_id: null, id })
  context.logger.info({ probe: id, name, key: kid, return_address }, 'a probe has enrolled')
  return {
    v: wireVersion,
    type: 'enrolled',
    probe_id: id,
    root_x: context.keys.rootX,
    return_address,
    certificate,
  }
}
