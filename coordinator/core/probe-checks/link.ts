/** Whether the probe has enrolled and is connected, and why not. */
import { dayMs } from '../../../common/durations.ts'
import { ago } from '../readiness/item.ts'
import { type CheckFacts, fault, note, type ProbeCheck, type RefusalCode } from './facts.ts'

const newCommand = 'Click Re-enroll, and run the new command.'

const refusals: Record<RefusalCode, { reason: string; remedy: string }> = {
  expired: { reason: 'its token had expired', remedy: newCommand },
  replaced: {
    reason: 'its token had been replaced',
    remedy: 'Only the newest command for this probe works.',
  },
  used: { reason: 'its token had already been used', remedy: 'Each host needs a probe of its own: add one.' },
  clock_wrong: {
    reason: "the host's clock is wrong",
    remedy: 'Run "timedatectl set-ntp true" there, and then the command again.',
  },
}

export function checkLink(facts: CheckFacts): ProbeCheck[] {
  const { state, has_valid_token, enrolment_refusal } = facts
  const checks = checkRefusal(facts)
  if (state === 'pending' && !has_valid_token && enrolment_refusal?.code !== 'expired')
    checks.unshift(fault('enrollment', 'Its enrollment token has expired.', newCommand))
  if (state === 'pending' && checks.length === 0)
    checks.push(note('enrollment', 'It has not enrolled yet.', 'Run its command on the host.'))
  if (state === 'lost')
    checks.push(
      fault(
        'link',
        'It is offline.',
        'Check that its host is up, and run "sudo mailscout doctor probe" there.',
      ),
    )
  return checks
}

/** For a probe that has enrolled, the attempt was another host's, and matters only for a while. */
function checkRefusal({ enrolment_refusal: refusal, state, now_ms }: CheckFacts): ProbeCheck[] {
  if (refusal === null || (state !== 'pending' && now_ms - refusal.at_ms > dayMs)) return []
  const { reason, remedy } = refusals[refusal.code]
  const from = refusal.address === null ? '' : ` from ${refusal.address}`
  const text = `An enrollment${from} was refused ${ago(refusal.at_ms, now_ms)}: ${reason}.`
  return [(state === 'pending' ? fault : note)('enrollment', text, remedy)]
}
