import { isPinnableDomain } from '../../common/mail/headers.ts'
import { readServer } from '../../common/typed.ts'

/** Also accepts addresses and `*.probe.example`. The error's message completes the sentence "NAME …". */
export function readReturnDomains(typed: readonly string[]): string[] {
  const domains = typed.map((item) => readServer(item.replace(/^(.*@|\s*\*?\.)/, '')).host)
  for (const domain of domains)
    if (!isPinnableDomain(domain))
      throw new Error(`contains ${JSON.stringify(domain)}: expected domains like probe.example`)
  return [...new Set(domains)]
}
