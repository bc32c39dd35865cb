/** Explains a failed `send-test` by the rules and in the words of an incident. Pure. */

import { namesGreylisting } from '../../common/greylisting.ts'
import { causeOfTest } from '../../coordinator/core/incidents/cause.ts'
import { causeText } from '../../coordinator/core/incidents/cause-text.ts'
import { explainCause } from '../../coordinator/core/incidents/explain.ts'
import { type ShownDiagnosis, showDiagnosis } from '../../coordinator/core/incidents/shown-diagnosis.ts'
import type { PathStep, Tested } from '../../coordinator/core/incidents/steps.ts'
import type { Status } from '../../probe/cli/diagnose.ts'
import type { Delivery } from '../../probe/cli/send-test/deliver.ts'
import { isVagueDeferral, rejectionTopicOf } from '../../probe/runner/refusal.ts'
import type { Topic } from '../../probe/runner/refusal-rules.ts'

export type Diagnosis = Omit<ShownDiagnosis, 'source'>

const useAccount = 'Send through an account with --via, or run the command on another machine.'

const orAccount = 'Or send through an account with --via.'
const useFrom = `Set --from to an address that may send from this machine. ${orAccount}`
const remedies: Partial<Record<Topic, string>> = {
  helo: `Set --helo to the name that this machine has in public DNS. ${orAccount}`,
  sender: useFrom,
  authentication: useFrom,
}

export function diagnoseFailure(
  { id, outcome, detail }: Delivery,
  monitor: Tested,
  timeoutMs: number,
): { status: Status; diagnosis: Diagnosis } {
  const plain = causeOfTest({ service: 'mailbox', outcome, detail, late: null }, timeoutMs / 1000)
  const around = { monitor, reporters: [], others: [], since_ms: 0, now_ms: 0 }
  const cause = explainCause(plain, { id, outcome, detail, place: plain.place }, around)
  const shown = showDiagnosis(cause)
  if (shown === null) throw new TypeError('An explained cause has a diagnosis')
  const { source: _, ...diagnosis } = { ...shown, ...withOwnAccount(shown) }
  const { facts } = cause
  const instead = (status: Status, words: Partial<Diagnosis>) => ({
    status,
    diagnosis: { ...diagnosis, ...words },
  })
  // An incident follows earlier passes, so its words assume that the address existed, and that mail is
  // accepted from here.
  if (facts.code === 'unknown_address')
    return instead('CRITICAL', {
      reason: causeText({ ...facts, code: outcome === 'bounced' ? 'bounced' : 'refused' }),
      advice: 'The server does not know this address. Check its spelling, or create it.',
    })
  const topic = rejectionTopicOf(detail.dsn_status, facts.response ?? '')
  const remedy = topic && remedies[topic]
  if (outcome === 'blocked')
    return instead('UNKNOWN', {
      reason: `the server rejects this machine: ${facts.response}`,
      advice: remedy ?? useAccount,
    })
  if (outcome === 'deferred' && namesGreylisting(facts.response ?? ''))
    return instead('UNKNOWN', { advice: 'The server greylists this machine. Try again in five minutes.' })
  if (isVagueDeferral({ outcome, detail }) && detail.direction !== 'outgoing')
    return instead('UNKNOWN', {
      advice:
        "Try again in six minutes. Greylisting is over by then, so otherwise check the server's filters.",
    })
  if (cause.place === 'our_side')
    return instead('UNKNOWN', {
      reason: detail.reason ?? diagnosis.reason,
      advice: facts.code === 'search_unfinished' ? diagnosis.advice : "Check this machine's network.",
    })
  if (remedy === useFrom && detail.direction === 'outgoing' && detail.stage !== 'auth')
    return instead('CRITICAL', { advice: 'Set --from to an address that this account may send as.' })
  const isSilent = detail.stage === 'connect' && detail.reason_code === 'timed_out'
  if (isSilent && diagnosis.step === 'mx')
    return instead('CRITICAL', {
      advice: `${diagnosis.advice} Many providers block outgoing port 25. ${useAccount}`,
    })
  if (detail.reason_code === 'unknown_authority')
    return instead('CRITICAL', {
      advice: `${diagnosis.advice} To trust a private CA, add ?ca=FILE to the URL.`,
    })
  return instead('CRITICAL', {})
}

/** What a probe calls its relay is the user's own account here. */
function withOwnAccount({ step, suspects, passed }: ShownDiagnosis) {
  const renamed = (one: PathStep): PathStep => (one === 'relay' ? 'submission' : one)
  return { step: step && renamed(step), suspects: suspects.map(renamed), passed: passed.map(renamed) }
}
