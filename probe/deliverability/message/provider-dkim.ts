/** The DKIM verdicts in a provider's Authentication-Results headers (RFC 8601 §2.7.1). Pure. */
import { domainOf } from '../../../common/mail/headers.ts'

export type ProviderVerdict = {
  result: string
  domain: string
  /** Microsoft leaves it out. */
  selector: string | undefined
  /** The comment or reason, which often names the cause of a failure. */
  words: string
}

const charsMax = 4000

export function providerVerdicts(headers: readonly string[]): ProviderVerdict[] {
  const statements = headers.flatMap(
    (value) => value.slice(0, charsMax).match(/(?:\([^()]*\)|"[^"]*"|[^;])+/g) ?? [],
  )
  return statements.flatMap((statement) => {
    const words = statement.toLowerCase()
    const bare = words.replace(/\([^()]*\)|reason="[^"]*"/g, ' ')
    const result = /^\s*dkim\s*=\s*(\w+)/.exec(bare)?.[1]
    const property = (name: string) => new RegExp(`\\sheader\\.${name}="?([^\\s"]+)`).exec(bare)?.[1]
    const signer = property('d') ?? property('i')
    if (result === undefined || result === 'none' || signer === undefined) return []
    return [{ result, domain: domainOf(signer), selector: property('s'), words }]
  })
}
