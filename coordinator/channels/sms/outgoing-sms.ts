/** What differs between gateways when they are given the same message. */
import type { CallbackUrls } from '../callback-urls.ts'
import type { Gateway, Sms } from './gateways/gateway.ts'

/** `write` is told whether the gateway may carry a link. */
export const smsFor =
  (to: string, reference: string, write: (withLink: boolean) => string, urls: CallbackUrls | undefined) =>
  ({ name, links = true, callbacks }: Gateway): Sms => {
    const sms = { to, text: write(links), reference }
    return urls && callbacks?.givesReceipts(urls.publicUrl)
      ? { ...sms, receiptUrl: urls.receipt(name, reference) }
      : sms
  }
