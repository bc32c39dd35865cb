/** Refused forwards that do not count. If unrelated customers are refused alike, the mailbox is at fault. */
import { type ForwardRefusal, isForwardRefusal } from '../../../../common/reason-codes.ts'
import type { ResultDetail } from '../../../../common/wire/results.ts'

export type Refusal = {
  code: ForwardRefusal
  response: string
  /** The same for responses that differ only in names, addresses and ids. */
  likeness: string
  /** The IP address that the response names. */
  client: string | null
}

const comparedWords = 12
const ipAddress = /\b\d{1,3}(\.\d{1,3}){3}\b|\b[\da-f]{4}:[\da-f]{1,4}:[\da-f:]+/i

export function refusalOf({
  reason_code: code,
  dsn_status = '',
  dsn_words: response = dsn_status,
}: ResultDetail): Refusal | undefined {
  if (!isForwardRefusal(code)) return undefined
  const words = response
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => /^\p{L}+[.,:;]?$/u.test(word))
  const likeness = [code, ...words.slice(0, comparedWords)].join(' ')
  return { code, response, likeness, client: ipAddress.exec(response)?.[0] ?? null }
}

/** `on_one_server`: the most of these customers that share a server. `of_all`: all that have a forward. */
export type AlikeRefusals = Pick<Refusal, 'likeness' | 'response'> &
  Record<'customers' | 'on_one_server' | 'of_all', number>

/** Among thousands of customers, a few are always on the same blocklist. */
const shareMin = 0.1

export const isMailboxFault = ({ customers, on_one_server, of_all }: AlikeRefusals): boolean =>
  customers - on_one_server + 1 >= Math.max(2, shareMin * of_all)
