/** The failure stage (`place`) of a test, as text and as a position on the message's path. */
import { isService, type Kind } from '../../../common/monitor-types/kinds.ts'
import type { Place, Result } from '../api/resources.ts'
import { type KindText, textForKind } from './kinds.ts'
import { humanise, type Mark } from './verdicts.ts'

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
    meaning: 'Either the message was lost after the server accepted it, or the responder is not replying.',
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

export type PathStep = { name: string; mark: Pick<Mark, 'tone' | 'shape' | 'word'> }

const passed = { tone: 'good', shape: 'check', word: 'passed' } as const
const failedHere = { tone: 'bad', shape: 'cross', word: 'failed here' } as const
const unsure = { tone: 'unsure', shape: 'question', word: 'may have failed here' } as const
const beyond = { tone: 'idle', shape: 'ring', word: 'not reached' } as const

/** For each failure stage, the first and last step of the path at which the test may have failed. */
const spans: Partial<Record<Place, readonly [number, number]>> = {
  name_resolution: [0, 0],
  connection: [1, 1],
  tls: [1, 1],
  refused: [2, 2],
  deferred: [2, 2],
  accepted_then_lost: [3, 4],
  responder_silent: [4, 4],
  return_leg: [5, 5],
}

/** The path of a service check ends at the server, and that of a mailbox monitor at the mailbox. */
const stepCount = (kind: Kind): number => (isService(kind) ? 3 : kind === 'mailbox' ? 4 : 6)

/** The steps of the message's path. Empty if the failure stage is not on that path. */
export function pathSteps(place: Place, kind: Kind = 'roundtrip'): PathStep[] {
  const span = spans[place]
  if (span === undefined) return []
  const all = ['DNS', place === 'tls' ? 'TLS' : 'connection', 'server', 'mailbox', 'responder', 'reply']
  const names = all.slice(0, stepCount(kind))
  const [first, last] = [span[0], Math.min(span[1], names.length - 1)]
  return names.map((name, index) => {
    if (index < first) return { name, mark: passed }
    if (index > last) return { name, mark: beyond }
    return { name, mark: first === last ? failedHere : unsure }
  })
}
