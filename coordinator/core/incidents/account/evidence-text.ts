/** The second paragraph of an account: the cause, and who saw the failure. */
import { formatDuration } from '../../../../common/durations.ts'
import type { QuorumRecord } from '../../evaluation/evidence.ts'
import { sawFailure } from '../../evaluation/votes.ts'
import { listed } from '../../operations/readiness/item.ts'
import { amount, several } from '../../text/numbers.ts'
import { withoutDoubt } from '../cause.ts'
import { causeText } from '../cause-text.ts'
import type { AccountFacts } from './facts.ts'

const ended = (text: string): string => (/[.!?…]$/.test(text) ? text : `${text}.`)

export function causeSentences({ cause, first_cause, kind, may_be_down, delay }: AccountFacts): string[] {
  const { code, late_ms } = cause.facts
  // The first paragraph has said that results are lacking, and that the outage is in doubt.
  if (code === 'no_results' || code === 'too_few_passing') return []
  const text = kind === 'unconfirmed' && may_be_down ? causeText(withoutDoubt(cause)) : cause.text
  const told =
    first_cause === null || first_cause === text
      ? [`Cause: ${text}`]
      : [`Cause at first: ${first_cause}`, `Later: ${text}`]
  // The cause may say so itself.
  const tookMs = late_ms === undefined && delay?.state !== 'possible' ? delay?.took_ms : undefined
  const late = tookMs === undefined ? [] : [`Test messages arrived late, after ${formatDuration(tookMs)}`]
  return [...told, ...late].map(ended)
}

/** The operator chose the names. Without quotes, "local" would read like the reader's own network. */
const namesOf = (votes: readonly { region: string }[]): string =>
  listed([...new Set(votes.map(({ region }) => `“${region}”`))])

function shareOf({ failing, locations }: QuorumRecord): string {
  if (locations === 1) return 'One test location'
  const all = locations === 2 ? 'Both' : `All ${locations}`
  return `${failing === locations ? all : `${failing} of ${locations}`} independent test locations`
}

export function locationSentences(facts: AccountFacts): string[] {
  const { kind, quorum, may_be_down } = facts
  if (kind === 'unconfirmed' && !may_be_down) return []
  const votes = quorum?.votes ?? facts.votes
  const regions = new Set(votes.map(({ region }) => region))
  const failing = votes.filter((vote) => (kind === 'down' ? vote.vote === 'fail' : sawFailure(vote)))
  const passing = votes.filter(({ vote }) => vote === 'pass')
  if (failing.length === 0) return []
  if (regions.size === 1 && (quorum?.locations ?? 1) === 1)
    return kind === 'down'
      ? ['A repeated test confirmed the outage. The monitor has only one test location.']
      : []
  const passed = passing.length === 0 ? [] : [`Tests from ${namesOf(passing)} passed.`]
  if (quorum === null) return [`The failure was seen by the tests from ${namesOf(failing)}.`, ...passed]
  const alike = quorum.votes.filter((vote) => vote.failing_since_ms && vote.vote === 'missing')
  return [
    `${shareOf(quorum)} confirmed the outage (${namesOf(failing)}).`,
    ...passed,
    ...(alike.length === 0 ? [] : [`Tests from ${namesOf(alike)} were failing too.`]),
  ]
}

export function circumstanceSentences({ group, flapping, is_past, ending }: AccountFacts): string[] {
  const sentences: string[] = []
  if (group !== null) {
    const { count, names, server } = group
    const all = count > names.length ? [...names, `${amount(count - names.length)} more`] : names
    sentences.push(`${several(count, 'other monitor')} at ${server} failed too: ${listed(all)}.`)
  }
  if (flapping)
    sentences.push(`This ${ending === null ? 'is' : 'was'} at least the third outage within an hour.`)
  if (is_past)
    sentences.push('The test results arrived late, so the outage was only noticed when it was over.')
  return sentences
}
