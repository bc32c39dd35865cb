/** Mutual authentication with an enrolled probe. common/wire/frames.ts shows the frame order. */
import { MailscoutError } from '../../common/errors.ts'
import { batchAgeMsMax, certificateRenewMs, clockToleranceMs } from '../../common/limits.ts'
import { publicKeyFromX } from '../../common/mail/jws.ts'
import { type CoordinatorFrame, type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { datedAheadMs, type OpenOptions, open, seal } from '../../common/wire/seal.ts'
import { isTooOld, oldestVersion } from '../../common/wire/versions.ts'
import { problemKinds, withoutPeriod } from '../core/fleet/probe-problems/problem.ts'
import { announce } from '../store/db/announce.ts'
import type { Sql } from '../store/db/connection.ts'
import { noteRefusedVersion } from '../store/fleet/link-refusals.ts'
import {
  findCertificate,
  findProbe,
  type LinkedProbe,
  needsNewToken,
  noteClock,
  saveCertificate,
} from '../store/fleet/probe-link.ts'
import { isReplacedRootKey } from '../store/operations/root-keys.ts'
import type { HubContext } from './context.ts'

type Frame<T extends ProbeFrame['type']> = Extract<ProbeFrame, { type: T }>

export type Challenged = { probe: LinkedProbe; nonce: string; version: string }

/** Answers a hello by signing the probe's nonce, and sends a nonce for the probe to sign. */
export async function challenge(
  context: HubContext,
  frame: Frame<'hello'>,
): Promise<{ challenged: Challenged; answer: CoordinatorFrame }> {
  const { keys, runtime, database } = context
  const probe = await findProbe(database.system, frame.probe_id)
  if (probe === null)
    throw new MailscoutError(
      'PROBE_UNKNOWN',
      'This probe is not enrolled here, or has been retired: enroll it again',
    )
  if (await needsNewToken(database.system, probe.id))
    throw new MailscoutError(
      'PROBE_UNKNOWN',
      "The installation's root key was replaced: restart this probe with its new " +
        'MAILSCOUT_ENROLMENT_TOKEN',
    )
  const nonce = Buffer.from(runtime.randomBytes(24)).toString('base64url')
  const proof = await seal(
    'coordinator_proof',
    { nonce: frame.nonce },
    // No expiry, because the nonce proves freshness. Even a probe with a wrong clock must get to send its own
    // proof, which reveals its clock offset.
    { key: keys.signing, issuer: keys.installation, audience: probe.id, issuedAtMs: runtime.wallMs() },
  )
  return {
    challenged: { probe, nonce, version: frame.version },
    answer: {
      v: wireVersion,
      type: 'challenge',
      nonce,
      coordinator_certificate: await keys.certificate(),
      proof,
    },
  }
}

/** Checks that the probe holds its key and that its clock is close to ours. Throws otherwise. */
export async function checkProof(
  context: HubContext,
  challenged: Challenged,
  frame: Frame<'prove'>,
): Promise<void> {
  const { probe, nonce } = challenged
  const nowMs = context.runtime.wallMs()
  const { body, issuedAtMs = nowMs } = await open('probe_proof', frame.proof, {
    ...signedBy(context, probe),
    // The nonce proves freshness. The timestamp only shows how far the probe's clock is behind.
    maxAgeMs: anyAgeMs,
  }).catch(async (error: unknown) => {
    const aheadMs = datedAheadMs(error, nowMs)
    if (aheadMs !== null) await reportClock(context, probe, -aheadMs)
    throw error
  })
  if (body.nonce !== nonce)
    throw new MailscoutError('DOCUMENT_REPLAYED', 'The authentication response is for another challenge')
  const behindMs = nowMs - issuedAtMs
  if (behindMs <= batchAgeMsMax + clockToleranceMs) return
  await reportClock(context, probe, behindMs)
  const what =
    `The authentication response is dated ${Math.round(behindMs / 1000)} s in the past: the sender's ` +
    'clock or ours is wrong'
  throw new MailscoutError('DOCUMENT_EXPIRED', what)
}

const anyAgeMs = Number.MAX_SAFE_INTEGER

/** Call after `checkProof`, because anybody can name a probe and a version in `hello`. */
export async function checkVersion({ database }: HubContext, { probe, version }: Challenged): Promise<void> {
  if (!isTooOld(version)) return
  await noteRefusedVersion(database.system, probe.id, version)
  throw new MailscoutError(
    'VERSION_UNSUPPORTED',
    `This probe has version ${version}, and the coordinator needs ${oldestVersion} or later. ` +
      withoutPeriod(problemKinds.too_old.remedy),
  )
}

/** Options for verifying a document that the probe has just signed for this installation. */
export const signedBy = ({ keys, runtime }: HubContext, probe: LinkedProbe): OpenOptions => ({
  trustedKey: (kid) => (kid === probe.key_id ? publicKeyFromX(probe.public_key) : undefined),
  issuer: probe.id,
  audience: keys.installation,
  nowMs: runtime.wallMs(),
  maxAgeMs: batchAgeMsMax,
})

/**
 * A probe is rejected while its clock is ahead, or so far behind that its batches look expired. This records
 * the reason in the log and the list of probes. `offsetMs` is what must be added to the probe's clock.
 */
async function reportClock(
  { database, logger }: HubContext,
  probe: LinkedProbe,
  offsetMs: number,
): Promise<void> {
  const byS = Math.round(Math.abs(offsetMs) / 1000)
  const [way, by] = offsetMs < 0 ? ['ahead of', { ahead_s: byS }] : ['behind', { behind_s: byS }]
  logger.error(
    { probe: probe.id, name: probe.name, ...by },
    `the probe's clock is too far ${way} ours: it is rejected until the wrong clock is corrected (use NTP)`,
  )
  await noteClock(database.system, probe.id, offsetMs)
  await announce(database.system, 'live', { kind: 'probe', customer_id: null, id: probe.id })
}

/** The probe's certificate, renewed if it ends within a week. */
export async function currentCertificate(
  { keys, runtime }: Pick<HubContext, 'keys' | 'runtime'>,
  sql: Sql,
  probe: { id: string; public_key: string; return_address: string },
): Promise<string> {
  // A coordinator that was cut off from the database during a replacement has not been stopped.
  if (await isReplacedRootKey(sql, keys.rootKid))
    throw new MailscoutError('NOT_READY', 'This coordinator still has the replaced root key: restart it')
  const held = await findCertificate(sql, probe.id)
  if (held !== null && held.not_after > runtime.wallMs() + certificateRenewMs) return held.certificate
  const issued = keys.certifyProbe({ id: probe.id, x: probe.public_key, returnAddress: probe.return_address })
  if (issued !== null) {
    await saveCertificate(sql, probe.id, issued)
    return issued.certificate
  }
  if (held !== null) return held.certificate
  throw new MailscoutError(
    'CERTIFICATE_INVALID',
    'The root key is offline and no certificate was issued for this probe in advance',
  )
}
