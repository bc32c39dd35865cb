/** With MAILSCOUT_HOST_NAME: HTTPS does not work, or the renewal of its certificate keeps failing. */
import { lifetimeOf, overdueMs } from '../../../https/schedule.ts'
import { findingText, isServing, problemWords, stateText } from '../../../https/status.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

export const httpsFailing = fault<InstallationEvidence>({
  title: 'HTTPS fails',
  advice: 'Run "sudo mailscout sign-in", which tries again and names the cause.',
  find({ https, now_ms }) {
    if (!https?.problem) return []
    const { certificate, problem } = https
    if (certificate !== null && isServing(https, now_ms) && now_ms < overdueMs(certificate)) return []
    const { brief, remedy } = problemWords(https.name, problem)
    return [
      {
        name: 'Public URL',
        text: findingText(https, now_ms),
        brief: { forms: [`${stateText(https, now_ms)}. ${brief}`, brief] },
        advice: remedy,
        ...(certificate && { within_ms: lifetimeOf(certificate) / 20 }),
      },
    ]
  },
})
