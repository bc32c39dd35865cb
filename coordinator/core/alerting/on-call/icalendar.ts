/** A schedule's shifts in the iCalendar format (RFC 5545), with all times in UTC. */
import type { Shift } from './shifts.ts'

const lineBytesMax = 75

const escaped = (text: string): string => text.replace(/[\\;,]/g, '\\$&').replace(/\r?\n/g, '\\n')
const stamp = (ms: number): string => new Date(ms).toISOString().replace(/[-:]|\.\d+/g, '')

/** §3.1 counts bytes, and a character must stay in one piece. */
function folded(line: string): string {
  const encoder = new TextEncoder()
  let text = ''
  let bytes = 0
  for (const character of line) {
    const { length } = encoder.encode(character)
    if (bytes + length > lineBytesMax) {
      text = `${text}\r\n `
      bytes = 1
    }
    text += character
    bytes += length
  }
  return text
}

export function calendarOf(
  { id, name }: { id: string; name: string },
  shifts: readonly (Shift & { contact_name: string })[],
  nowMs: number,
): string {
  const events = shifts.flatMap(({ start_ms, end_ms, contact_name }) => [
    'BEGIN:VEVENT',
    `UID:${id}-${start_ms}@mailscout`,
    `DTSTAMP:${stamp(nowMs)}`,
    `DTSTART:${stamp(start_ms)}`,
    `DTEND:${stamp(end_ms)}`,
    `SUMMARY:${escaped(`On call: ${contact_name} (${name})`)}`,
    'TRANSP:TRANSPARENT',
    'END:VEVENT',
  ])
  const head = ['VERSION:2.0', 'PRODID:-//Mailscout//On-call schedule//EN', `X-WR-CALNAME:${escaped(name)}`]
  return ['BEGIN:VCALENDAR', ...head, ...events, 'END:VCALENDAR', ''].map(folded).join('\r\n')
}
