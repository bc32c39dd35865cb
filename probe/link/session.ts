/**
 * The state machine of one session on the probe link. Pure.
 *
 *   hello ─► challenge: the coordinator authenticates ─► prove ─► welcome
 *         ─► open: assignments, jobs, acknowledgements
 *
 * Nothing is trusted until the coordinator has proved that the root key certified it and that it saw our
 * nonce.
 */
import { type ErrorCode, errorCodes, MailscoutError } from '../../common/errors.ts'
import { type CoordinatorFrame, type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { open, seal } from '../../common/wire/seal.ts'
import { isTooOld, oldestVersion } from '../../common/wire/versions.ts'
import { type CertifiedKey, verifyCoordinatorCertificate } from './coordinator-keys.ts'
import type { Identity } from './identity.ts'

export type SessionState = { phase: 'greeting'; nonce: string } | { phase: 'proving' } | { phase: 'open' }

export type Delivery = Extract<
  CoordinatorFrame,
  {
    type:
      | 'welcome'
      | 'manifest'
      | 'page'
      | 'ack'
      | 'job'
      | 'secrets'
      | 'token'
      | 'discover'
      | 'check_domain'
      | 'request'
      | 'certificate'
      | 'error'
  }
>

export type SessionTransition = {
  state: SessionState
  send?: ProbeFrame
  /** A frame to pass on to the frame handler. */
  deliver?: Delivery
  coordinatorCertificate?: string
}

type Self = Pick<Identity, 'probeId' | 'keyPair' | 'root' | 'installation'>

export const greet = (self: Self, nonce: string, version: string, bootId: string): SessionTransition => ({
  state: { phase: 'greeting', nonce },
  send: { v: wireVersion, type: 'hello', probe_id: self.probeId, nonce, version, boot_id: bootId },
})

/** Throws a coded error for an unexpected frame or an invalid proof, leaving the state unchanged. */
export async function step(
  state: SessionState,
  frame: CoordinatorFrame,
  self: Self,
  nowMs: number,
): Promise<SessionTransition> {
  if (state.phase === 'greeting' && frame.type === 'challenge')
    return await answerChallenge(state.nonce, frame, self, nowMs)
  if (state.phase === 'proving' && frame.type === 'welcome') return acceptWelcome(frame)
  if (state.phase === 'open' && isOpenSessionFrame(frame)) return { state, deliver: frame }
  throw new MailscoutError(
    'FRAME_UNEXPECTED',
    `A frame ${frame.type} is not valid while the session is ${state.phase}`,
  )
}

async function answerChallenge(
  nonce: string,
  frame: Extract<CoordinatorFrame, { type: 'challenge' }>,
  self: Self,
  nowMs: number,
): Promise<SessionTransition> {
  const key = await verifyCoordinatorCertificate(frame.coordinator_certificate, self.root, nowMs)
  await checkProof(frame.proof, key, nonce, self, nowMs)
  const proof = await seal(
    'probe_proof',
    { nonce: frame.nonce },
    { key: self.keyPair, issuer: self.probeId, audience: self.installation, issuedAtMs: nowMs },
  )
  return {
    state: { phase: 'proving' },
    send: { v: wireVersion, type: 'prove', proof },
    coordinatorCertificate: frame.coordinator_certificate,
  }
}

/** A coordinator that is too old would reject every batch, while the probe looked connected. */
function acceptWelcome(frame: Extract<CoordinatorFrame, { type: 'welcome' }>): SessionTransition {
  if (isTooOld(frame.version))
    throw new MailscoutError(
      'VERSION_UNSUPPORTED',
      `The coordinator has version ${frame.version}, and this probe needs ${oldestVersion} or later`,
    )
  return { state: { phase: 'open' }, deliver: frame }
}

/** The nonce shows that the proof is fresh, so its age does not matter. */
async function checkProof(
  proof: string,
  key: CertifiedKey,
  nonce: string,
  self: Self,
  nowMs: number,
): Promise<void> {
  const { body } = await open('coordinator_proof', proof, {
    trustedKey: (kid) => (kid === key.kid ? key.publicKey : undefined),
    issuer: self.installation,
    audience: self.probeId,
    nowMs,
  })
  if (body.nonce !== nonce)
    throw new MailscoutError('DOCUMENT_REPLAYED', 'The coordinator authenticated a different session')
}

function isOpenSessionFrame(frame: CoordinatorFrame): frame is Exclude<Delivery, { type: 'welcome' }> {
  return [
    'manifest',
    'page',
    'ack',
    'job',
    'secrets',
    'token',
    'discover',
    'check_domain',
    'request',
    'certificate',
    'error',
  ].includes(frame.type)
}

/** An unknown code, from a newer coordinator, counts as a lost link. */
export const codeNamed = (code: string): ErrorCode =>
  Object.hasOwn(errorCodes, code) ? (code as ErrorCode) : 'LINK_LOST'
