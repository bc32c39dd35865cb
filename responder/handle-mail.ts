/** How every mode handles an incoming message: decide → submit → journal. */
import { errorMessage } from '../common/errors.ts'
import { type Runtime, uuidv7 } from '../common/runtime.ts'
import type { ResponderConfig } from './config.ts'
import { type Decision, type DecisionInput, decide, type Memory } from './decide.ts'
import type { Journal } from './journal.ts'
import type { Submit } from './submit.ts'
import { responderVersion } from './version.ts'

export type ArrivedMail = Pick<DecisionInput, 'raw' | 'delivery' | 'receivedAtMs' | 'readAtMs'>

export type RespondParts = {
  config: ResponderConfig
  memory: Memory
  submit: Submit
  submitMsMax: number
  journal: Journal
  runtime: Runtime
}

/** Resolves when the message is fully handled. Throws if a reply is due and could not be sent. */
export async function respond(
  mail: ArrivedMail,
  { config, memory: kept, submit, submitMsMax, journal, runtime }: RespondParts,
): Promise<Decision['action']> {
  // Count budgets by the current time, because a message may have waited long or have a forged arrival time.
  const memory: Memory = {
    firstStamp: (test, stampMs) => kept.firstStamp(test, stampMs),
    countAnswer: (budget, _, limit) => kept.countAnswer(budget, runtime.wallMs(), limit),
  }
  let tid: string | undefined
  try {
    const decision = decide({ ...mail, answerId: uuidv7(runtime), config, memory, version: responderVersion })
    tid = decision.tid
    if (decision.action === 'ignore') {
      const { action, ...why } = decision
      journal({ msg: 'ignored', ...why })
      return action
    }
    const { mail: answer, from, to } = decision
    await submit({ mail: answer, from, to }, submitMsMax)
    const { recipient, probeId, repeated, clockSuspect } = decision
    journal({ msg: 'answered', tid, recipient, probe_id: probeId, repeated, clock_suspect: clockSuspect })
    return decision.action
  } catch (error) {
    journal({ msg: 'not sent', tid, error: errorMessage(error) })
    throw error
  }
}
