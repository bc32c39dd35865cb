/** When the safety net fires there is a bug, so tests with a real coordinator give it little time, and fail. */
import { silenceLogMessage } from '../../coordinator/flow/safety-net/check.ts'

export const shortSilenceMargin = { MAILSCOUT_SILENCE_MARGIN_S: '60' }

export const isSilenceLine = (line: string): boolean => line.includes(silenceLogMessage)
