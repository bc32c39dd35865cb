/** Reads the text of an MTA-STS policy (RFC 8461 §3.2). */
import { parsePolicy } from 'mailauth/lib/mta-sts.js'
import { bad, parsedCharsMax, quoted, tooLong, type Verdict } from './verdict.ts'

export type Policy = ReturnType<typeof parsePolicy>

const fields = ['version', 'mode', 'max_age', 'mx']

export function readPolicy(url: URL, text: string): Policy | Verdict {
  if (text.split('\n').some((line) => line.length > parsedCharsMax)) return tooLong(`A line of ${url}`)
  try {
    return parsePolicy(text, { strict: true })
  } catch (error) {
    const field = fields.find((name) => (error as { code?: string }).code === `invalid_sts_${name}`)
    const problem = field ? `has a missing or invalid ${field} line` : 'is invalid'
    return bad('mta_sts_invalid', `The policy at ${url} ${problem}.`)
  }
}

/** A sentence for each line that `readPolicy` skips, apart from blank ones and valid extensions. */
export function skippedLines(text: string): string[] {
  const seen = new Set<string>()
  const problemOf = (line: string): string | undefined => {
    const name = /^([a-z0-9][\w.-]{0,31}):[ \t]*[^\s\p{Cc}](?:\P{Cc}|\t)*$/iu.exec(line)?.[1]
    if (name === undefined)
      return 'is not of the form "name: value", so senders skip it or discard the policy'
    if (!fields.includes(name))
      return fields.includes(name.toLowerCase())
        ? 'is ignored, because its name is not in lower case'
        : undefined
    if (seen.has(name) && name !== 'mx') return 'is ignored, because it repeats a field'
    seen.add(name)
    return undefined
  }
  return text.split(/\r?\n/).flatMap((line, at) => {
    const problem = line.trim() === '' ? undefined : problemOf(line)
    return problem === undefined ? [] : `Line ${at + 1} of the policy, ${quoted(line)}, ${problem}.`
  })
}
