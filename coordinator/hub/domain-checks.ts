/** Prepares the domain checks that wait for a probe, and takes its reports and message samples. */

import { blocklistOf } from '../../common/deliverability/blocklists.ts'
import { minuteMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import { KeyedLimiter } from '../../common/keyed-limiter.ts'
import type { ProbeFrame } from '../../common/wire/frames.ts'
import { open } from '../../common/wire/seal.ts'
import { takeDomainResults, takeSample } from '../flow/domains/take-results.ts'
import { takeRequests } from '../store/domains/schedule.ts'
import type { HubContext, Session } from './context.ts'
import { signedBy } from './handshake.ts'

const requestValidMs = 5 * minuteMs
/** A session may have 1,000 reports that are not stored yet. */
const reports = new KeyedLimiter<Session>({ runningPerKeyMax: 1, waitingPerKeyMax: 999 })

export async function takeDomainChecks({ database, runtime, settings }: HubContext, session: Session) {
  const blocklists = settings.blocklists.map(blocklistOf)
  const requests = await takeRequests(database.system, session.probe.id)
  return requests.map((request) => ({ ...request, blocklists, answer_by: runtime.wallMs() + requestValidMs }))
}

type CheckFrame = Extract<ProbeFrame, { type: 'domain_checked' | 'sample' }>

/**
 * These frames have their own queue, so that they do not delay results and a failure does not end the
 * session. The next check replaces a dropped report.
 */
export function receiveCheckFrame(context: HubContext, session: Session, frame: CheckFrame): void {
  reports
    .run(session, () => store(context, session, frame))
    .catch((error: unknown) =>
      context.logger.warn(
        { probe: session.probe.id, reason: errorMessage(error) },
        'a deliverability report was dropped',
      ),
    )
}

async function store(context: HubContext, { probe }: Session, frame: CheckFrame): Promise<void> {
  const signer = signedBy(context, probe)
  if (frame.type === 'sample')
    return await takeSample(context, probe.id, (await open('message_sample', frame.sample, signer)).body)
  const { body } = await open('domain_check_report', frame.report, signer)
  await takeDomainResults(context, probe.id, body)
}
