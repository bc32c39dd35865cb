/** What became of SPF, DKIM and DMARC: the receiver's own verdict, or else ours on the message it stored. */
import { type ProblemCode, problemOf } from '../../../common/deliverability/problems.ts'
import { plainText } from '../../../common/mail/headers.ts'
import { headerValues, type Message, readMessage } from '../../../common/mail/message.ts'
import type { Verdict } from '../../deliverability/domain/verdict.ts'
import type { Verifying } from './verify.ts'

export const methods = ['spf', 'dkim', 'dmarc'] as const
export type Method = (typeof methods)[number]

export type Authentication = {
  method: Method
  /** As in RFC 8601 §2.7, or `unknown`. */
  result: string
  /** `here`: the receiver recorded none, so this command checked it. */
  source: 'receiver' | 'here'
  detail: string
  fix?: string | undefined
}

const failures = ['fail', 'hardfail', 'softfail', 'permerror']
const fixes: Record<Method, ProblemCode> = {
  spf: 'spf_fails',
  dkim: 'dkim_bad_signature',
  dmarc: 'dmarc_fails',
}

/** `isOwnMail`: it was sent as the domain's users send, so it is checked even without a signature. */
export async function authenticationOf(
  raw: Buffer,
  options: Verifying & { isOwnMail: boolean },
): Promise<Authentication[]> {
  const message = readMessage(raw)
  const recorded = methods.map((method) => recordedFor(message, method))
  const isTelling = options.isOwnMail || headerValues(message, 'dkim-signature').length > 0
  // Loaded here, because the verifier takes longer to load than a nearby server takes to deliver.
  const own =
    recorded.includes(undefined) && isTelling
      ? await (await import('./verify.ts')).verify(raw, options)
      : undefined
  return methods.map((method, index) => recorded[index] ?? checkedHere(method, own?.[method]))
}

/** SPF fails after any forward, which does not matter while DMARC passes. */
export function failedOf(all: readonly Authentication[]): Authentication[] {
  const passes = all.some(({ method, result }) => method === 'dmarc' && result === 'pass')
  return all.filter(({ method, result }) => failures.includes(result) && !(method === 'spf' && passes))
}

/**
 * The message left without such headers, so servers on its way wrote them. The last server counts, with all
 * its headers, because a filter may write one for each signature. Pure.
 */
export function recordedFor(message: Message, method: Method): Authentication | undefined {
  const inResults = headerValues(message, 'authentication-results').flatMap((value) =>
    resultsIn(value, method),
  )
  const inSpf = headerValues(message, 'received-spf').flatMap((value) =>
    resultsIn(`spf=${value.trim()}`, method),
  )
  const all = inResults.length > 0 ? inResults : inSpf
  const results = all.filter(
    (one) => one.header === all[0]?.header || (one.server !== '' && one.server === all[0]?.server),
  )
  // One valid signature is enough (RFC 6376 §6.1). SPF may also have been checked for the HELO name.
  const decides = ({ result, detail }: Recorded) =>
    method === 'spf' ? /\bsmtp\.mailfrom=/i.test(detail) : result === 'pass'
  const best = results.find(decides) ?? results[0]
  if (best === undefined) return undefined
  const { result, detail } = best
  const fix = failures.includes(result) ? problemOf(fixes[method])?.fix : undefined
  return { method, source: 'receiver', result, detail, fix }
}

/** `server` is empty if the header names none, as Microsoft's do not. */
type Recorded = { header: string; server: string; result: string; detail: string }

function resultsIn(header: string, method: Method): Recorded[] {
  const parts = header.match(/(?:\([^()]*\)|"[^"]*"|[^;])+/g) ?? []
  const server = /^\s*([\w.-]+)(?:[\s/][^=]*)?$/.exec(parts[0] ?? '')?.[1]?.toLowerCase() ?? ''
  return parts.flatMap((part) => {
    const [, name = '', result = ''] = /^\s*(\w+)\s*=\s*(\w+)/.exec(part.toLowerCase()) ?? []
    return name === method ? { header, server, result, detail: plainText(part.trim(), 300) } : []
  })
}

const resultOfStatus = { good: 'pass', bad: 'fail', absent: 'none', unknown: 'unknown' } as const

function checkedHere(method: Method, verdict: Verdict | undefined): Authentication {
  if (verdict === undefined)
    return { method, source: 'receiver', result: 'unknown', detail: 'The receiver recorded no result.' }
  const { status, code, detail } = verdict
  const fix = status === 'bad' || status === 'absent' ? problemOf(code)?.fix : undefined
  return { method, source: 'here', result: resultOfStatus[status], detail: plainText(detail, 300), fix }
}
