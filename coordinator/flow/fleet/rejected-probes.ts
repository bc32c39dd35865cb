/**
 * Tells the operator, once a day, of a probe that many mail systems reject. Its monitors stay up as long as
 * other locations pass, so there is no incident that a page in the outbox could belong to.
 */
import { dayMs, minuteMs } from '../../../common/durations.ts'
import type { Gateway } from '../../channels/sms/gateways/gateway.ts'
import { isRejectedWidely } from '../../core/judgement/verdict.ts'
import { compose, nameOf } from '../../core/sms/fit-text.ts'
import { DirectSms } from '../../self-monitoring/direct-sms.ts'
import {
  claimRejectionAlert,
  listRejectedProbes,
  putOffRejectionAlert,
} from '../../store/fleet/rejected-probes.ts'
import type { DatabaseContext } from '../context.ts'

/** If no gateway accepts the SMS, or this process dies, it is due again after this. */
const retryMs = 5 * minuteMs

export async function alertOfRejectedProbes(
  context: DatabaseContext & { gateways: readonly Gateway[] },
): Promise<void> {
  const { operatorPhone, database } = context
  if (operatorPhone === null) return
  for (const { id, name, rejected_by } of (await listRejectedProbes(database.system)).filter(
    isRejectedWidely,
  )) {
    if (!(await claimRejectionAlert(database.system, id, retryMs))) continue
    const advice = `: ${rejected_by} domains reject its mail. Check blocklists, reverse DNS and SPF`
    const text = compose(['PROBE REJECTED ', nameOf({ monitor_name: name }), advice])
    if (await new DirectSms(context, operatorPhone, text).send())
      await putOffRejectionAlert(database.system, id, dayMs)
  }
}
