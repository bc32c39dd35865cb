/** Deferrals in arbitrary words, of which none names greylisting, the client or a known server error. */

import { namesProbe } from '../../probe/runner/refusal.ts'
import type { Failure } from '../../probe/runner/round-trip-state.ts'
import type { Random } from './random.ts'

export type Deferral = { stage: string; server_words: string }

const codes = ['451 4.7.1', '451 4.7.0', '450 4.7.1', '450 4.2.0', '421 4.5.0', '451']
const sentences = [
  'Cannot validate the message now. Try again later',
  'Try again later',
  'Message rejected for now',
  'Virus check pending',
  'Not now, by policy',
  'Temporary local problem',
  'Bitte spaeter erneut versuchen',
]

export const drawDeferral = (random: Random): Deferral => ({
  stage: random.pick(['banner', 'mail', 'rcpt', 'data', 'accept']),
  server_words: `${random.pick(codes)} ${random.pick(sentences)}`,
})

/** The probe's own rules choose the outcome. */
export const deferredWith = (deferral: Deferral, server: Failure['detail'] = {}): Failure => ({
  outcome: namesProbe(undefined, deferral.server_words) ? 'blocked' : 'deferred',
  permanent: false,
  stages: [],
  detail: { ...server, ...deferral },
})
