/** Times in notifications are UTC, as the reader may be anywhere. */
import { isoTime } from '../../../common/durations.ts'

/** `03:12 UTC 24 Nov`. */
export function shortTime(wallMs: number): string {
  const [, month, day] = isoTime(wallMs).slice(0, 10).split('-')
  const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']
  return `${isoTime(wallMs).slice(11, 16)} UTC ${Number(day)} ${months[Number(month) - 1]}`
}
