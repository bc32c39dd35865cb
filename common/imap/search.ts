/** Formats and parses IMAP SEARCH. Pure. */
import { type ImapData, textIn } from './reply.ts'

/** `23-Nov-2026` */
export const searchDate = (wallMs: number): string =>
  new Date(wallMs).toUTCString().split(' ').slice(1, 4).join('-')

/** Older messages are handled once these are gone. */
const uidsMax = 10_000

/** Parses `SEARCH 4 5 6 9` or IMAP4rev2's `ESEARCH … ALL 4:6,9`. Newest first. */
export function uidsIn(data: readonly ImapData[]): number[] {
  const set = textIn(data, /^\* (?:SEARCH|ESEARCH\b.*\bALL) ([\d:, ]+)/i) ?? ''
  const ranges = Array.from(set.matchAll(/(\d+)(?::(\d+))?/g), ([, one, other = one]) => ({
    low: Math.min(Number(one), Number(other)),
    high: Math.max(Number(one), Number(other)),
  }))
  const uids: number[] = []
  for (const { low, high } of ranges.sort((a, b) => b.high - a.high))
    for (let uid = high; uid >= low && uids.length < uidsMax; uid--) uids.push(uid)
  return uids
}
