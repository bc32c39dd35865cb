/** The DKIM signatures of one message (RFC 6376). */
import type { DKIMResult } from 'mailauth'
import { dkimVerify } from 'mailauth/lib/dkim/verify.js'
import type { MailauthResolver } from '../../../common/dns/mailauth-resolver.ts'
import { rawBytesMax } from '../../inbox/inbox.ts'
import type { Reply } from '../tasks.ts'
import type { Origin } from './origin.ts'
import { type ProviderVerdict, providerVerdicts } from './provider-dkim.ts'
import { absent, bad, becauseOfNullSender, good, unknown, type Verdict } from './result.ts'

export type Signature = { domain: string; isAligned: boolean; verdict: Verdict }
export type DkimOutcome = { verdict: Verdict; signatures: Signature[]; from: string[]; fromFields: number }

export async function checkDkim(
  { raw, receivedAtWallMs }: Reply['mail'],
  origin: Origin,
  resolver: MailauthResolver,
): Promise<DkimOutcome> {
  // Between threads a Buffer becomes a plain Uint8Array.
  const bytes = Buffer.from(raw.buffer, raw.byteOffset, raw.byteLength)
  const verified = await dkimVerify(bytes, { resolver, strict: true, curTime: new Date(receivedAtWallMs) })
  const provider = origin.providerResults && providerVerdicts(origin.providerResults)
  const signatures = verified.results
    .filter(({ status }) => status.result !== 'none')
    .map((result) => {
      const own =
        raw.length < rawBytesMax
          ? verdictOf(result)
          : unknown(`The message is too large to verify ${nameOf(result)}.`)
      return {
        domain: (result.signingDomain ?? '').toLowerCase(),
        isAligned: Boolean(result.status.aligned),
        verdict: provider === undefined ? own : behindProvider(own, result, provider),
      }
    })
  const verdict = decidingVerdict(signatures) ?? unsigned(origin, verified.headerFrom[0], provider)
  return { verdict, signatures, from: verified.headerFrom, fromFields: verified.fromFields }
}

const nameOf = ({ signingDomain, selector }: DKIMResult): string =>
  `the signature of ${signingDomain?.slice(0, 100) || '?'} with selector ${selector?.slice(0, 63) || '?'}`

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)

const bodyChanged = (result: DKIMResult): Verdict =>
  bad('dkim_body_changed', `The body was changed after ${nameOf(result)} was made.`)
const badSignature = (result: DKIMResult): Verdict =>
  bad('dkim_bad_signature', `${capital(nameOf(result))} does not match the published key.`)

function verdictOf(result: DKIMResult): Verdict {
  const { result: outcome, comment, policy } = result.status
  const name = capital(nameOf(result))
  const keyName = `${result.selector}._domainkey.${result.signingDomain}`
  if (outcome === 'pass') return good(`${name} is valid.`)
  if (outcome === 'temperror') return unknown(`The DNS look-up of the DKIM key ${keyName} failed.`)
  if (outcome === 'policy') {
    const why = policy?.['dkim-rules'] === 'weak-key' ? 'a key of fewer than 1024 bits' : 'SHA-1'
    return bad('dkim_weak', `${name} uses ${why}.`)
  }
  if (comment === 'body hash did not verify') return bodyChanged(result)
  if (comment === 'bad signature') return badSignature(result)
  if (comment === 'no key') return bad('dkim_key_missing', `${name} has no key at ${keyName}.`)
  if (/^(unknown key|invalid public key|key not for email)/.test(comment ?? ''))
    return bad('dkim_key_missing', `${name} has no usable key at ${keyName}: it is revoked or not valid.`)
  return bad('dkim_bad_signature', `${name} is not valid (${comment}).`)
}

/** The provider verified the message as it arrived. We see it as the provider has stored it. */
function behindProvider(own: Verdict, result: DKIMResult, verdicts: readonly ProviderVerdict[]): Verdict {
  const domain = result.signingDomain?.toLowerCase()
  const selector = result.selector?.toLowerCase()
  const about = verdicts.filter((one) => one.domain === domain && (one.selector ?? selector) === selector)
  const name = nameOf(result)
  if (about.some((one) => one.result === 'pass'))
    return own.code === 'dkim_weak' ? own : good(`The return mailbox's provider found ${name} valid.`)
  const failure = about.find((one) => ['fail', 'neutral', 'permerror', 'hardfail'].includes(one.result))
  if (failure !== undefined && own.status === 'good')
    return unknown(`${capital(name)} is valid now, but the return mailbox's provider rejected it.`)
  // A missing or weak key is a problem regardless of what the provider did to the message.
  if (own.code !== 'dkim_body_changed' && own.code !== 'dkim_bad_signature') return own
  // Providers also report their own DNS failures as "fail" or "no key".
  if (
    failure === undefined ||
    /key|dns|time ?out/.test(failure.words.replace(/\d+-bit key|header\.\S+/g, ''))
  )
    return unknown(`${capital(name)} does not verify, but the return mailbox may have altered the message.`)
  if (/body ?hash|body has been altered/.test(failure.words)) return bodyChanged(result)
  return /signature (did not verify|verification failed)|bad signature/.test(failure.words) &&
    own.code === 'dkim_body_changed'
    ? badSignature(result)
    : own
}

/** Signatures of the From domain decide if there are any. One valid signature is enough (RFC 6376 §6.1). */
function decidingVerdict(signatures: readonly Signature[]): Verdict | undefined {
  const aligned = signatures.filter(({ isAligned }) => isAligned)
  const verdicts = (aligned.length > 0 ? aligned : signatures).map(({ verdict }) => verdict)
  const best = ['good', 'unknown', 'bad'].flatMap((status) =>
    verdicts.filter((one) => one.status === status),
  )[0]
  if (best === undefined || aligned.length > 0) return best
  return { ...best, detail: `${best.detail} No signature is of the domain in From.` }
}

function unsigned(origin: Origin, from = 'the server', provider: readonly ProviderVerdict[] = []): Verdict {
  const detail = `The message from ${from} has no DKIM signature.`
  if (provider.length > 0) return unknown(`${detail} The return mailbox's provider saw one, and removed it.`)
  if (origin.envelopeFrom === '') return becauseOfNullSender(`${detail} Many servers do not sign such mail.`)
  if (origin.envelopeFrom === null) return unknown(`${detail} It may have had an empty envelope sender.`)
  return absent('dkim_unsigned', detail)
}
