/** The server now and then rejects or bounces a message (core/loss/rejections.ts). */
import { responseSuffix } from '../../../evaluation/blocked.ts'
import { findRejections, type Rejections } from '../../../loss/rejections.ts'
import type { Kind } from '../../kind.ts'

function describe({ lost, sent, response, by_mx: [worst] }: Rejections): string {
  const where = worst?.lost
    ? `${worst.lost === lost ? 'They' : `${worst.lost} of them`} went to ${worst.mx}. `
    : ''
  return (
    `${lost} of ${sent} test messages were rejected or bounced${responseSuffix(response)}. ${where}` +
    "Look for the cause in the server's log. Other senders are probably affected too"
  )
}

export const mailRejected: Kind<Rejections> = {
  title: 'Mail is being rejected',
  observe({ offered }, [known] = []) {
    const facts = offered && findRejections(offered, known)
    return facts ? [{ key: facts.servers[0] ?? '', urgency: 'high', since_ms: facts.since_ms, facts }] : []
  },
  // The messages are not read during an incident.
  isOver: (_, { offered }) => offered !== undefined,
  brief: ({ lost, sent, response }) => ({
    forms: [`${lost} of ${sent} messages rejected`],
    quote: response,
    notes: ["Check the server's log"],
  }),
  describe,
  byLocation: (facts) => [{ probe_id: facts.probe_id, region: facts.region, text: describe(facts) }],
  isSevere: () => true,
  serversOf: ({ servers }) => servers,
  isSummarized: true,
}
