/** The SMS about several monitors of a group. */
import { causeBrief } from '../../incidents/cause-brief.ts'
import { delayText } from '../../incidents/delay.ts'
import type { Monitors, SummaryAlert, Zoned } from '../alert.ts'
import { headlineOf } from '../summary.ts'
import { part, type SmsPart } from './compose.ts'
import { type Named, wholeNameOf } from './names.ts'
import {
  agreementOf,
  causeParts,
  codeOf,
  codeToAcknowledge,
  escalationOf,
  namedOf,
  type SmsOutline,
  sentence,
  sentenceBrief,
  since,
} from './outline.ts'

const listedMax = 10
/** More names would push out the locations and the time, so they get only the room that is left. */
const preferredMax = 3

/** The first few names. Monitors that share one go by their customers or domains. */
export function firstNamesOf(monitors: readonly Named[]): string[] {
  const isUnique = (one: Named, key: keyof Named) =>
    monitors.every((other) => other === one || other[key] !== one[key])
  const nameOf = (one: Named) => {
    if (isUnique(one, 'name')) return wholeNameOf(one)
    if (one.customer && isUnique(one, 'customer')) return one.customer
    return one.domain && isUnique(one, 'domain')
      ? wholeNameOf({ ...one, name: one.domain })
      : wholeNameOf(one)
  }
  const keyOf = ({ customer = '', name, domain }: Named) => `${customer} ${name} ${domain}`
  const first = monitors.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)).slice(0, listedMax)
  return [...new Set(first.map(nameOf))]
}

/** `Acme, Beta and 57 more`, and the same with fewer names. */
function listsOf({ count, text, first }: Monitors): string[] {
  if (first === undefined) return [text]
  return first
    .map((_, index) => first.slice(0, index + 1))
    .map((names) => names.join(', ') + (count > names.length ? ` and ${count - names.length} more` : ''))
    .toReversed()
}

/** `unnamed`: the form without any name. */
const listPart = (role: SmsPart['role'], lists: string[], unnamed: string): SmsPart => ({
  role,
  forms: [...lists.slice(-preferredMax), unnamed],
  spare: lists.slice(0, -preferredMax),
})

function listParts({ named, still_down, up, closed, delay, is_server }: SummaryAlert): SmsPart[] {
  const [main, ...rest] = [named, still_down, up, closed].filter(({ count }) => count > 0)
  if (main === undefined) return []
  const beside = (list: Monitors, how: string): SmsPart[] => {
    if (!rest.includes(list)) return []
    const forms = listsOf(list).map((names) => `; ${names} ${how}`)
    return [listPart('others', forms, `; ${list.count} more ${how}`)]
  }
  const mainForms = listsOf(main).map((names) => `: ${names}`)
  // A server's headline has the count.
  const unnamed = is_server ? '' : `: ${main.count} monitor${main.count === 1 ? '' : 's'}`
  return [
    listPart('monitors', mainForms, unnamed),
    ...beside(still_down, 'still down'),
    ...beside(up, delay?.state === 'ongoing' ? 'up but slow' : 'up'),
    ...beside(closed, 'closed'),
  ]
}

export function summaryOutline(alert: SummaryAlert & Zoned): SmsOutline {
  const { of, place, is_server, domain, customer, named, still_down, reason, delay, agreement } = alert
  const { word: keyword, counted } = headlineOf(alert)
  const head = is_server
    ? { keyword, before: counted, named: { name: place } }
    : { keyword, named: namedOf({ monitor_name: place, domain, customer }) }
  const lists = listParts(alert)
  if (named.count + still_down.count === 0)
    return { ...head, parts: [...lists, ...(delay ? [part('cause', sentence(delayText(delay)))] : [])] }
  if (of === 'resolved') return { ...head, parts: [...lists, codeOf(alert)] }
  const why = alert.reason_facts && causeBrief(alert.reason_facts, place)
  const parts = [
    ...lists,
    ...causeParts(why ?? sentenceBrief(reason), '. Cause: '),
    escalationOf(alert),
    ...(agreement ? [agreementOf(agreement)] : []),
    ...(of === 'past' ? [] : [since(alert)]),
    of === 'down' || of === 'maybe_down' ? codeToAcknowledge(alert) : codeOf(alert),
  ]
  return { ...head, why, parts }
}
