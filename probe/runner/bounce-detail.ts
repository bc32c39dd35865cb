import { responseCharsMax } from '../../common/limits.ts'
import type { InboundMail } from '../../common/mail/inbound-mail.ts'
import type { ResultDetail } from '../../common/wire/results.ts'

export function bounceDetail(report: Extract<InboundMail, { kind: 'bounce' | 'delayed' }>): ResultDetail {
  const { kind, status, diagnostic, remoteMta } = report
  const what = kind === 'bounce' ? 'could not be delivered' : 'is delayed'
  return {
    reason:
      `A server reports that the message ${what}${remoteMta === undefined ? '' : ` (${remoteMta})`}.`.slice(
        0,
        responseCharsMax,
      ),
    ...(status === undefined ? {} : { dsn_status: status.slice(0, 20) }),
    ...(diagnostic === undefined ? {} : { dsn_words: diagnostic.slice(0, responseCharsMax) }),
    ...(remoteMta === undefined ? {} : { dsn_host: remoteMta.slice(0, 255) }),
  }
}
