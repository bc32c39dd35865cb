/** The wait that a Retry-After header asks for (RFC 9110 §10.2.3), or null if it is missing or invalid. */
export function retryAfterMs(header: string | undefined, nowMs: number): number | null {
  const text = header?.trim() ?? ''
  // Discord sends fractions of a second.
  if (/^\d{1,10}(\.\d+)?$/.test(text)) return Math.ceil(Number(text) * 1000)
  // Date.parse accepts almost anything as a date, and treats a date without a zone as local time.
  if (!/^[a-z]{3,9},? .* \d\d:\d\d:\d\d /i.test(text)) return null
  const untilMs = Date.parse(/ \d{4}$/.test(text) ? `${text} GMT` : text)
  return Number.isNaN(untilMs) ? null : Math.max(0, untilMs - nowMs)
}
