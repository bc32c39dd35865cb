/** Whether a selector has a key that receivers can use (RFC 6376 §3.6.1). */

import { getPublicKey } from 'mailauth/lib/tools.js'
import { normalKey } from '../../../common/deliverability/meaning.ts'
import type { DnsClient } from '../../../common/dns/client.ts'
import { whyMissed } from './near-misses.ts'
import { recordOf } from './records.ts'
import {
  absent,
  bad,
  good,
  lookupFailed,
  outcome,
  parsedCharsMax,
  tooLong,
  type Verdict,
  type VerdictWithRecords,
  withRemarks,
} from './verdict.ts'

/** RFC 8301 §3.2 */
const rsaBitsMin = 1024

/** `name`: `SELECTOR._domainkey.DOMAIN`. */
export async function checkDkimKey(name: string, dns: DnsClient): Promise<VerdictWithRecords> {
  const answer = await dns.ask(name, 'TXT')
  if (answer.status === 'failed') return outcome(lookupFailed('TXT', name, answer))
  return outcome(await evaluate(name, answer.records), recordOf('dkim', name, answer.records))
}

async function evaluate(name: string, texts: readonly string[]): Promise<Verdict> {
  const [text] = texts
  const unusable = (detail: string) => bad('dkim_key_unusable', detail)
  if (text === undefined) return absent('dkim_key_unusable', `No key is published at ${name}.`)
  if (texts.length > 1)
    return unusable(`${name} has ${texts.length} TXT records, and a receiver may read any one of them.`)
  if (text.length > parsedCharsMax) return tooLong(`The record at ${name}`)
  const tags = normalKey(text).split('; ')
  // The version is optional, but valid only as the first tag.
  const hasWrongStart = /v\s?=\s?dkim/i.test(text) && tags[0] !== 'v=DKIM1'
  if (hasWrongStart || /[^\t\r\n -~]/.test(text))
    return unusable(`The record at ${name} ${whyMissed(text.replace(/^[ \t]+/, ''), 'v=DKIM1;')}.`)
  const remarks = tags.some((tag) => /^t=(?:.*:)?y(?::|$)/.test(tag))
    ? ['It is marked as a test (t=y), so receivers may treat its messages as unsigned.']
    : []
  if (tags.includes('p=')) return unusable(`The key at ${name} is revoked: its p tag is empty.`)
  try {
    const options = { strict: true, hashAlgo: 'sha256' }
    const { keyType, modulusLength: bits = 0 } = await getPublicKey(
      'DKIM',
      name,
      1,
      async () => [[text]],
      options,
    )
    if (keyType === 'ed25519') return withRemarks(good(`${name} has an Ed25519 key.`), remarks)
    const detail = `${name} has an RSA key of ${bits} bits.`
    return bits < rsaBitsMin ? bad('dkim_weak', detail) : withRemarks(good(detail), remarks)
  } catch (error) {
    const { code } = error as { code?: string }
    if (code === 'EINVALIDHASH') return bad('dkim_weak', `The h tag at ${name} does not allow SHA-256.`)
    if (code === 'EINVALIDSERVICE') return unusable(`The s tag at ${name} does not allow e-mail.`)
    return unusable(`The record at ${name} is not a valid DKIM key. It may have been cut off.`)
  }
}
