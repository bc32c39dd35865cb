/** Says where a text is wrong. The responder uses this too, so it imports no package. */

/** The position right after `before`, as an editor shows it: `line 3, column 14`. */
export function positionAfter(before: string): string {
  const lines = before.split(/\r\n|\r|\n/)
  return `line ${lines.length}, column ${[...(lines.at(-1) ?? '')].length + 1}`
}

/** Refuses invalid bytes, and the NULs that UTF-16 or UTF-32 leaves if it is read as something else. */
export function decodeStrictly(bytes: Uint8Array, encoding: string): string {
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes)
    if (!text.includes('\0')) return text
  } catch {}
  const [before = ''] = new TextDecoder(encoding).decode(bytes).split(/[\0\ufffd]/, 1)
  throw new Error(`is not ${encoding.toUpperCase()} (see ${positionAfter(before)}): save it as UTF-8`)
}
