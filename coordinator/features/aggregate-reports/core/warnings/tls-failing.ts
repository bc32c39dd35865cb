/** TLS reports show that senders cannot establish TLS with the domain. */

import { dateText } from '../../../../core/text/dates.ts'
import { amount, several } from '../../../../core/text/numbers.ts'
import type { Kind } from '../../../../core/warnings/kind.ts'
import { tlsAdviceFor } from '../advice.ts'
import type { FailingTls } from '../trends.ts'

import { evidenceOf, ifRecent, type Of } from './evidence.ts'

export const tlsFailing: Kind<Of<FailingTls>> = {
  title: 'Senders report TLS failures',
  observe: ({ reports = [], now_ms }) =>
    reports.flatMap(({ domain, trends: { tls } }) =>
      tls ? ifRecent(domain, { ...tls, domain }, now_ms) : [],
    ),
  isOver: ({ domain }, evidence) => !evidenceOf(domain, evidence)?.trends.tls,
  brief: ({ failed, total }) => ({
    forms: ['senders report TLS failures'],
    notes: [`${amount(failed)} of ${several(total, 'session')} failed`],
  }),
  describe(facts) {
    const { domain, since, failed, total, reason } = facts
    const { detail, fix } = tlsAdviceFor(facts, domain)
    return (
      `Senders have reported TLS failures for ${domain} since ${dateText(since)} ` +
      `(${amount(failed)} of ${several(total, 'session')}). ${reason === '' ? '' : `${detail} `}${fix}`
    )
  },
  spansMonitors: true,
}
