/** When the safety net fires there is a bug, so tests with a real coordinator give it little time, and fail. */
import { silenceLogMessage } from '../../coordinator/flow/safety-net/check.ts'

/** Longer than the two minutes for which a mail system's further failures wait for its first update. */
export const shortSilenceMargin = { MAILSCOUT_SILENCE_MARGIN_S: '150' }

export const isSilenceLine = (line: string): boolean => line.includes(silenceLogMessage)
