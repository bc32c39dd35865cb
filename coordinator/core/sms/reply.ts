/** Parses replies to an SMS. */

/** The incident code in `ACK K7QX`, or null. Words after the code, such as a signature, do not matter. */
export function acknowledgedCode(text: string): string | null {
  const [, code] = /^\s*ack[\s:]+([a-z\d]{4})(?![\p{L}\d])/iu.exec(text.normalize('NFKC')) ?? []
  return code?.toUpperCase() ?? null
}
