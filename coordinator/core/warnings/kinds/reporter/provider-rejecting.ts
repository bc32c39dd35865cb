/** A receiving provider rejects most of a server's mail. Each has its own warning and remedy. */
import { notesOf } from '../../../notifications/brief.ts'
import { currentTraffic, type ServerEvidence } from '../../../reporters/evidence.ts'
import { otherProviders, providers, removalFor } from '../../../reporters/providers.ts'
import { isAccepting, isRejecting } from '../../../reporters/rejections.ts'
import { amount } from '../../../text/numbers.ts'
import { dailyTiming, type Kind, seenNow } from '../../kind.ts'

type Facts = { host: string; provider: string; delivered: number; rejected: number; response: string }

const countsOf = (evidence: ServerEvidence) => currentTraffic(evidence)?.providers ?? []

export const providerRejecting: Kind<Facts, ServerEvidence> = {
  title: 'Rejected by a provider',
  timing: dailyTiming,
  observe: (evidence) =>
    countsOf(evidence)
      .filter(isRejecting)
      .map(({ provider, recent: { delivered, rejected }, last_rejection }) => {
        const response = last_rejection?.response ?? ''
        const facts = { host: evidence.state.host, provider, delivered, rejected, response }
        // Only known names are keys, so that no reporter can open warnings without end.
        return seenNow(facts, evidence.reported_ms, providers.has(provider) ? provider : otherProviders)
      }),
  isOver: ({ provider }, evidence) =>
    countsOf(evidence).some((counts) => counts.provider === provider && isAccepting(counts)),
  isSevere: () => true,
  brief({ provider, response }) {
    const known = providers.get(provider)
    const who = known ? `${known.name} rejects` : 'receivers reject'
    return {
      forms: [`${who} your mail`],
      quote: response,
      notes: notesOf(known && `Ask for removal at ${removalFor(known, response)}`),
    }
  },
  describe({ host, provider, delivered, rejected, response }) {
    const known = providers.get(provider)
    const share = `${amount(rejected)} of the last ${amount(rejected + delivered)} recipients`
    const quote = response === '' ? '' : `: "${response}"`
    return known
      ? `${known.name} rejected mail from ${host} for ${share}${quote}. Fix what the response names, and ` +
          `check that the server sends no spam. Then ask for removal at ${removalFor(known, response)}`
      : `Smaller receivers, or your relay, rejected mail from ${host} for ${share}${quote}. ` +
          'The mail log has their names and full responses'
  },
}
