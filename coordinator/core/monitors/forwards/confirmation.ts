/** Reads Google's request to confirm a forward. Its words depend on the user's language, so none is used. */
import { headerValues, readMessage } from '../../../../common/mail/message.ts'
import { readParts } from '../../../../common/mail/parts.ts'
import { addressesIn } from '../../../../common/mail/plus-address.ts'

export const confirmationSender = 'forwarding-noreply@google.com'

/** `to` is in lower case. `requested_by`: the Google account that wants to forward. */
export type Confirmation = { to: string; requested_by: string | null; link: string; code: string | null }

/** The message has another link, which cancels the request. */
const confirmingLink = /https:\/\/(?:[\w-]+\.)+google\.com\/mail\/(?:u\/\d+\/)?vf-[\w%.~[\]=-]{1,1000}/

/** The caller must verify that `confirmationSender` has signed the message. */
export function readConfirmation(raw: Uint8Array): Confirmation | undefined {
  const message = readMessage(raw)
  // Anybody can add a header to a signed message.
  const [to, ...more] = headerValues(message, 'to').flatMap((value) => addressesIn(value))
  const subjects = headerValues(message, 'subject')
  const text = readParts(message)
    .map((part) => part.text)
    .join('\n')
  const [link] = confirmingLink.exec(text) ?? []
  if (to === undefined || more.length > 0 || subjects.length > 1 || link === undefined) return undefined
  const named = text.slice(0, 2000).match(/[\w.+'-]{1,64}@[\w-]+(?:\.[\w-]+)+/g) ?? []
  const requested_by = named.find((address) => address.toLowerCase() !== to) ?? null
  return { to, requested_by, link, code: /#(\d{6,12})\b/.exec(subjects[0] ?? '')?.[1] ?? null }
}
