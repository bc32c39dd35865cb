/** The server keeps losing some of the messages that it accepts (core/loss). */
import type { Loss, LossCount } from '../../../loss/review.ts'
import type { Kind } from '../../kind.ts'

const shareOf = ({ lost, sent }: LossCount): string => `${lost} of ${sent}`
const hostsNamedMax = 3

function whereOf({ by_mx, lost }: Loss): string {
  const [worst] = by_mx
  if (worst === undefined || worst.lost === 0) return 'They went through a relay, so the MX is unknown.'
  if (worst.lost === lost)
    return by_mx.length === 1
      ? `They went to ${worst.mx}.`
      : `Only ${worst.mx} lost mail (${shareOf(worst)}).`
  const hosts = by_mx.slice(0, hostsNamedMax).map((host) => `${host.mx} lost ${shareOf(host)}`)
  return `${hosts.join(', ')}.`
}

const describe = (loss: Loss): string =>
  `${shareOf(loss)} test messages were accepted and then lost. ${whereOf(loss)} ` +
  "Look for them in the server's log, queue and spam filter. Its other domains may be losing mail too"

export const mailLoss: Kind<Loss> = {
  title: 'Mail is being lost',
  observe: ({ loss }) =>
    loss ? [{ key: loss.servers[0] ?? '', urgency: 'high', since_ms: loss.since_ms, facts: loss }] : [],
  // The loss stays in the evidence until enough messages have arrived.
  isOver: () => true,
  brief: (loss) => ({
    forms: [`${shareOf(loss)} test messages accepted, then lost`, `${shareOf(loss)} messages lost`],
    host: loss.by_mx.find(({ lost }) => lost === loss.lost)?.mx,
    notes: ['Check log, queue and spam filter'],
  }),
  describe,
  byLocation: (loss) => [{ probe_id: loss.probe_id, region: loss.region, text: describe(loss) }],
  isSevere: () => true,
  serversOf: ({ servers }) => servers,
}
