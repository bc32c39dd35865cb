/** The detection that the faults share which a reporter follows in the log from start to end. */
import { currentTraffic, reportedTime, type ServerEvidence } from '../../../reporters/evidence.ts'
import type { Kind } from '../../kind.ts'

export type FaultFacts = { host: string; text: string; messages: number }

const messagesMin = 3

/** `spanS`: how far apart the first and the last affected message must be. */
export const lastingFault = (
  field: 'open_filter' | 'broken_blocklist',
  spanS: number,
): Pick<Kind<FaultFacts, ServerEvidence>, 'observe' | 'isOver'> => ({
  observe(evidence) {
    const fault = currentTraffic(evidence)?.[field]
    if (!fault || fault.messages < messagesMin || fault.since_s - fault.age_s < spanS) return []
    const facts = { host: evidence.state.host, text: fault.text, messages: fault.messages }
    return [{ key: '', urgency: 'normal', since_ms: reportedTime(evidence, fault.since_s), facts }]
  },
  isOver: (_, evidence) => currentTraffic(evidence)?.[field] === null,
})
