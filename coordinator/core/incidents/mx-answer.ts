/** What an MX said to the probe, apart from the session that sent the test message. */
import type { MxAnswer } from '../../../common/wire/results.ts'
import type { CauseFacts } from './cause-facts.ts'
import { isUnknownAddress } from './unknown-address.ts'

export const stepOfAnswer = ({ outcome }: MxAnswer) => (outcome === 'dns' ? 'dns' : 'mx')

const codes = {
  dns: 'no_route',
  unreachable: 'no_connection',
  refused: 'refused',
  deferred: 'deferred',
  blocked: 'deferred',
} as const

export function factsOfAnswer({ outcome, stage, reason_code, mx, server_words }: MxAnswer): CauseFacts {
  const isUnknown = outcome === 'refused' && stage === 'rcpt' && isUnknownAddress(server_words)
  const isRejection = outcome === 'blocked' && server_words?.startsWith('5')
  const code = isUnknown ? 'unknown_address' : isRejection ? 'refused' : codes[outcome]
  return { code, stage, reason_code, host: mx, response: server_words }
}
