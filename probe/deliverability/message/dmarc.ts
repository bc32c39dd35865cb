/** DMARC of one message (RFC 9989), from the outcomes of SPF and DKIM. */

import { dmarc } from 'mailauth/lib/dmarc/index.js'
import type { MailauthResolver } from '../../../common/dns/mailauth-resolver.ts'
import { domainOf } from '../../../common/mail/headers.ts'
import { formats } from '../domain/near-misses.ts'
import { strictText } from '../domain/report-tags.ts'
import type { DkimOutcome } from './dkim.ts'
import type { Origin } from './origin.ts'
import { absent, bad, becauseOfNullSender, good, unknown, type Verdict } from './result.ts'
import type { SpfOutcome } from './spf.ts'

/** mailauth trims records, and so would accept some that receivers discard. */
const asPublished =
  (resolver: MailauthResolver): MailauthResolver =>
  async (name, type) => {
    const records = await resolver(name, type)
    return type === 'TXT'
      ? records
          .flat()
          .map(strictText)
          .filter((text) => formats.dmarc.exact.test(text))
      : records
  }

export async function checkDmarc(
  { spf, dkim, origin }: { spf: SpfOutcome; dkim: DkimOutcome; origin: Origin },
  resolver: MailauthResolver,
): Promise<Verdict> {
  const domain = domainOf(dkim.from[0] ?? '')
  const evaluate = (passing: readonly Verdict['status'][]) =>
    dmarc({
      headerFrom: dkim.from,
      fromFields: dkim.fromFields,
      spfDomains: passing.includes(spf.verdict.status) ? [spf.domain ?? domain] : [],
      dkimDomains: dkim.signatures.filter(({ verdict }) => passing.includes(verdict.status)),
      resolver: asPublished(resolver),
      strict: true,
    })
  const outcome = await evaluate(['good'])
  if (outcome === false)
    return unknown('DMARC does not apply, because From does not name exactly one domain.')
  const { status, alignment, policy } = outcome
  if (status.result === 'none') return absent('dmarc_missing', `${domain} has no valid DMARC record.`)
  if (status.result === 'pass') {
    const ways = [
      alignment?.spf.result && `SPF for ${alignment.spf.result}`,
      alignment?.dkim.result && `the DKIM signature of ${alignment.dkim.result}`,
    ]
    return good(`The message passes DMARC for ${domain} by ${ways.filter(Boolean).join(' and by ')}.`)
  }
  if (status.result !== 'fail') return unknown(`A DNS look-up for the DMARC policy of ${domain} failed.`)
  if (origin.envelopeFrom === '')
    return becauseOfNullSender(`It passes DMARC for ${domain} neither by its HELO name nor by a signature.`)

  const atBest = await evaluate(['good', 'unknown'])
  const hasUnseenSignature = dkim.signatures.length === 0 && dkim.verdict.status === 'unknown'
  if (hasUnseenSignature || (atBest !== false && atBest.status.result !== 'fail'))
    return unknown(`DMARC for ${domain} depends on an SPF or DKIM result that is not known.`)
  const signers = dkim.signatures.filter(({ verdict }) => verdict.status === 'good').map((one) => one.domain)
  const bySpf =
    spf.verdict.status === 'good' ? `SPF passes only for ${spf.domain}` : 'SPF does not pass for it'
  const byDkim = signers.length > 0 ? `only ${signers[0]} has signed it` : 'it has no valid DKIM signature'
  return bad(
    policy === 'none' ? 'dmarc_fails' : 'dmarc_fails_enforced',
    `The message fails DMARC for ${domain}, whose policy is ${policy}: ${bySpf}, and ${byDkim}.`,
  )
}
