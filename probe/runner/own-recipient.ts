/** Whether a bounce is about the tested address itself, and not about a copy for somebody else. */
import { domainOf } from '../../common/mail/headers.ts'

/** Where the installer's tables send test messages. */
const responderAddress = 'responder@mailscout.invalid'

/**
 * A server may have rewritten the domain to its own host name. The same local part at another domain is often
 * a forward to a private address.
 */
export function isOwnRecipient(
  bounce: { recipient: string; response?: string | undefined },
  tested: { address: string; inMailbox: boolean },
): boolean {
  const recipient = bounce.recipient.toLowerCase().replaceAll(/^[\s<]+|[\s>]+$/g, '')
  const address = tested.address.toLowerCase()
  const isResponders =
    recipient === responderAddress || `${recipient} ${bounce.response}`.includes('mailscout-responder')
  if (isResponders) return !tested.inMailbox
  if (!recipient.includes('@')) return recipient === localPartOf(address)
  const domain = domainOf(recipient)
  const isOwnDomain = `.${domain}`.endsWith(`.${domainOf(address)}`) || /^localhost\b/.test(domain)
  return isOwnDomain && localPartOf(recipient) === localPartOf(address)
}

const localPartOf = (address: string): string => address.slice(0, address.lastIndexOf('@'))
