/** What is added to a finished SMS when it is sent: the repeat marker and the link. */
import type { SmsText } from './fit-text.ts'
import { alphabetFor, cutEnd } from './room.ts'

const repeatMark = '(repeat) '

/** Marks an SMS that may have been delivered before. A duplicate is better than a lost alert. */
export function markRepeat(sms: SmsText): SmsText {
  if (sms.markLength > 0) return sms
  const marked: SmsText = {
    text: `${repeatMark}${sms.text}`,
    headLength: repeatMark.length + sms.headLength,
    tailLength: sms.tailLength,
    markLength: repeatMark.length,
  }
  return { ...marked, text: cutMiddle(marked, 0) ?? marked.text }
}

/** Adds the link if the text was written with room for one. */
export function addLink(sms: SmsText, link: string): string {
  const linked = ` ${link}`
  const { size, max } = alphabetFor([sms.text])
  const isMarkAtMost = size(sms.text) + linked.length - max <= sms.markLength
  const rest = isMarkAtMost ? cutMiddle(sms, linked.length) : null
  return rest === null ? sms.text : `${rest}${linked}`
}

/** Frees `room` by truncating the text before the code. Null if that would cut the facts. */
function cutMiddle({ text, headLength, tailLength }: SmsText, room: number): string | null {
  const alphabet = alphabetFor([text])
  const head = text.slice(0, headLength)
  const middle = text.slice(headLength, text.length - tailLength)
  const tail = text.slice(text.length - tailLength)
  const left = alphabet.max - room - alphabet.size(head + tail)
  return left < 0 ? null : `${head}${cutEnd(middle, left, alphabet)}${tail}`
}
