/** When a message in a file arrived: by the mail server's header, the file's time, or the time of reading. */
import { dayMs } from '../../common/durations.ts'
import { headerValue, type Message } from '../../common/mail/message.ts'

/** All fields except the time are only for the journal. */
export type Arrival = {
  receivedAtMs: number
  time_from: 'mail server' | 'file' | 'reading'
  /** The offset that was subtracted from the mail server's local time, like `+01:00`. Null if unknown. */
  utc_offset?: string | null
  utc_offset_from?: 'mail server' | 'option'
}

/** Prepended to the message by event-sink.vbs, as `2026-11-23T16:33:48.12+01:00` or without the offset. */
const arrivedHeader = 'x-mailscout-arrived'
const arrivedPattern = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,3})?)([+-]\d\d:\d\d)?(?:\s|$)/
/**
 * A time that is further off is implausible: the file was copied, or the time is forged. The responder's
 * state goes back three days.
 */
const offMsMax = dayMs

export function arrivalOf(
  message: Pick<Message, 'headers'>,
  times: { utcOffset: string | undefined; fileMs: number; readMs: number },
): Arrival {
  const { utcOffset, fileMs, readMs } = times
  const isLikely = (wallMs: number) => Math.abs(wallMs - readMs) <= offMsMax
  const byFile: Arrival = isLikely(fileMs)
    ? { receivedAtMs: Math.floor(fileMs), time_from: 'file' }
    : { receivedAtMs: readMs, time_from: 'reading' }
  const [, localTime, written] = arrivedPattern.exec(headerValue(message, arrivedHeader) ?? '') ?? []
  if (localTime === undefined) return byFile
  const offset = written ?? utcOffset
  if (offset === undefined) return { ...byFile, utc_offset: null }
  const receivedAtMs = Date.parse(`${localTime}${offset}`)
  if (!isLikely(receivedAtMs)) return byFile
  return {
    receivedAtMs,
    time_from: 'mail server',
    utc_offset: offset,
    utc_offset_from: written === undefined ? 'option' : 'mail server',
  }
}

/** Normalizes `+1`, `-0330` or `UTC` to the form `+01:00`. Undefined if the text is not an offset. */
export function readUtcOffset(text: string): string | undefined {
  if (/^(z|utc|gmt)$/i.test(text)) return '+00:00'
  const [, sign, hours = '', minutes = '00'] =
    /^(?:UTC|GMT)?([+-])(\d{1,2})(?::?([0-5]\d))?$/i.exec(text) ?? []
  return sign === undefined || Number(hours) > 14 ? undefined : `${sign}${hours.padStart(2, '0')}:${minutes}`
}
