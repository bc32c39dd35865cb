/** The notices that are sent once for a subject, and when they may be sent again. */
import { dayMs } from '../../../common/durations.ts'

/** `restarts`: each further sighting starts the time anew, so a lasting condition is reported only once. */
export type QuietTime = { ms: number; restarts: boolean }

export const quietTimes = {
  probe_rejected: { ms: dayMs, restarts: false },
  probe_listed: { ms: dayMs, restarts: false },
  relay_capped: { ms: dayMs, restarts: true },
  sms_exceeded: { ms: dayMs, restarts: false },
} satisfies Record<string, QuietTime>

/** A warning has no quiet time: its opening and its clearing take turns. */
export type NoticeKey = { type: keyof typeof quietTimes | 'warning' | 'warning_cleared'; subject_id: string }
