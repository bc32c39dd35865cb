/** The selectors of a message's DKIM signatures, by a scan that verifies nothing. Pure. */
import { domainCheckLimits } from '../../common/deliverability/limits.ts'
import { headerValues, type Message } from '../../common/mail/message.ts'
import type { DkimSelector } from '../../common/wire/deliverability.ts'

const tagOf = (signature: string, tag: 'd' | 's'): string | undefined =>
  new RegExp(`(?:^|;)\\s*${tag}\\s*=\\s*([\\w.-]{1,253})\\s*(?:;|$)`).exec(signature)?.[1]?.toLowerCase()

export function selectorsOf(message: Message): DkimSelector[] {
  const found = new Map<string, DkimSelector>()
  for (const signature of headerValues(message, 'dkim-signature')) {
    const domain = tagOf(signature, 'd')
    const selector = tagOf(signature, 's')
    if (domain !== undefined && selector !== undefined)
      found.set(`${selector} ${domain}`, { domain, selector })
  }
  return [...found.values()].slice(0, domainCheckLimits.selectors)
}
