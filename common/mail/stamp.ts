/**
 * The responder's timestamp as text: `v=1; tid=…; at=…; first=…; clock=suspect; responder=0.1.0`. It appears
 * in a header and again in the body, because some gateways drop unknown headers.
 */
import { blocks, type Message, ownHeaderValues } from './message.ts'

export type Stamp = {
  tid: string
  /** When the responder received this copy; UTC by its own clock, milliseconds since 1970. */
  atMs: number
  /** Only in a reply to a duplicate: when the first copy was received. Prefer it for calculations. */
  firstMs?: number
  /** Mailbox agent only: when it read the message, by its own clock. `atMs` is by the mail server's. */
  readMs?: number
  /** The token's times and the responder's clock do not agree. */
  clockSuspect: boolean
  responderVersion: string
}

export const stampHeaderName = 'X-Mailscout-Stamp'
const timePattern = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/

/** The key-value pairs, written one per line in the body and joined by spaces in the header. */
export function stampPairs(stamp: Stamp): string[] {
  return [
    'v=1;',
    `tid=${stamp.tid};`,
    `at=${new Date(stamp.atMs).toISOString()};`,
    ...(stamp.firstMs === undefined ? [] : [`first=${new Date(stamp.firstMs).toISOString()};`]),
    ...(stamp.readMs === undefined ? [] : [`read=${new Date(stamp.readMs).toISOString()};`]),
    ...(stamp.clockSuspect ? ['clock=suspect;'] : []),
    `responder=${stamp.responderVersion}`,
  ]
}

/** The first well-formed timestamp for this test, anywhere in the message. */
export function findStamp(message: Message, bodyTexts: readonly string[], tid: string): Stamp | undefined {
  const candidates = [
    ...ownHeaderValues(message, bodyTexts, stampHeaderName),
    ...bodyTexts.flatMap((text) => blocks(text, 'STAMP')),
  ]
  return candidates.map(parseStamp).find((stamp) => stamp?.tid === tid)
}

/** Expects `text` without whitespace, which undoes any folding and wrapping. */
function parseStamp(text: string): Stamp | undefined {
  if (text.length > 500) return undefined
  const pairs = new Map(
    text.split(';').map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]),
  )
  const atMs = readTime(pairs.get('at'))
  const firstMs = readTime(pairs.get('first'))
  const readMs = readTime(pairs.get('read'))
  const tid = pairs.get('tid')
  const responderVersion = pairs.get('responder') ?? ''
  if (pairs.get('v') !== '1' || tid === undefined || atMs === undefined || !isVersion(responderVersion))
    return undefined
  const clockSuspect = pairs.get('clock') === 'suspect'
  return {
    tid,
    atMs,
    ...(firstMs === undefined ? {} : { firstMs }),
    ...(readMs === undefined ? {} : { readMs }),
    clockSuspect,
    responderVersion,
  }
}

function readTime(text: string | undefined): number | undefined {
  if (text === undefined || !timePattern.test(text)) return undefined
  const timeMs = Date.parse(text)
  return Number.isNaN(timeMs) ? undefined : timeMs
}

export const isVersion = (text: string): boolean => /^[\w.+-]{1,32}$/.test(text)
