/** The failure stage (`place`) of a test, as text. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { Place, Result } from '../api/resources.ts'
import { type KindText, textForKind } from './kinds.ts'
import { humanise } from './verdicts.ts'

const places: Record<Place, { word: string; meaning: KindText }> = {
  name_resolution: {
    word: 'DNS lookup',
    meaning: 'The domain’s mail server could not be found in DNS.',
  },
  connection: {
    word: 'connection',
    meaning: {
      mail: 'The server is unreachable, or the connection drops before the message is accepted.',
      service: 'The server is unreachable, or the connection drops.',
    },
  },
  tls: { word: 'TLS', meaning: 'The TLS handshake failed.' },
  refused: {
    word: 'rejected',
    meaning: {
      mail: 'A mail server rejects the message permanently.',
      service: 'The server rejects the request, or the mailbox is over a limit.',
    },
  },
  deferred: {
    word: 'deferred',
    meaning: {
      mail: 'A mail server keeps deferring the message.',
      service: 'The server reports a temporary failure.',
    },
  },
  accepted_then_lost: {
    word: 'accepted, but no reply',
    meaning:
      'Either the message was lost after the server accepted it, or its responder or forward does not work.',
  },
  responder_silent: {
    word: 'responder not replying',
    meaning: 'The message was delivered, but the responder did not reply.',
  },
  returned_late: { word: 'late reply', meaning: 'The reply arrived after the timeout.' },
  return_leg: {
    word: 'reply delayed',
    meaning: 'The reply was delayed in transit and arrived after the timeout.',
  },
  our_side: {
    word: 'probe problem',
    meaning:
      'The probes could not run the test, did not pass their self-check, or are blocked by the server.',
  },
}

export const placeWord = (place: Place): string => places[place]?.word ?? humanise(place)
export const placeMeaning = (place: Place, kind: Kind = 'roundtrip'): string =>
  textForKind(places[place]?.meaning ?? '', kind)

/** The labels of these outcomes already imply the failure stage. */
const plainOutcomes: readonly Result['outcome'][] = [
  'dns',
  'unreachable',
  'tls',
  'refused',
  'deferred',
  'not_run',
]

/** The failure stage to show beside an outcome in a table. Null if it would only repeat the outcome. */
export function placeBeside({ outcome, place }: Pick<Result, 'outcome' | 'place'>): string | null {
  if (place === null) return null
  const mayDiffer = place === 'returned_late' || place === 'return_leg'
  return plainOutcomes.includes(outcome) && !mayDiffer ? null : placeWord(place)
}
