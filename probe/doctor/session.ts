/**
 * Whether the running probe has a session, and why not. It is asked, because a handshake of the doctor's own
 * would displace that session, and look like a second probe with the same identity.
 */
import { answerMsMax } from '../../common/doctor/examine.ts'
import { type Finding, failed, passed } from '../../common/doctor/finding.ts'
import { formatDuration } from '../../common/durations.ts'
import type { LinkState } from '../link/ends.ts'
import { askLinkState } from '../local-status.ts'

export async function examineSession(dataDir: string): Promise<Finding[]> {
  const state = await askLinkState(dataDir, AbortSignal.timeout(answerMsMax))
  // Another finding says that it is not running.
  return state === undefined ? [] : sessionFindings(state)
}

function sessionFindings({ open, ends }: LinkState): Finding[] {
  if (open !== null) return [passed(`session: open with ${open}`)]
  if (ends.length === 0) return [failed('session: the probe is still connecting', 'Run this again in 15 s.')]
  return ends.map(({ coordinator, why, isRefused, advice, agoMs }) => {
    const what = isRefused ? `${coordinator} refused it` : `The connection to ${coordinator} failed`
    return failed(
      `session: the probe has none. ${what} ${formatDuration(agoMs)} ago: ${why}`,
      `${advice ?? 'It keeps trying. Check that the coordinator runs, and can be reached from here'}.`,
    )
  })
}
