/** Base for gateways that send with one HTTP request. Each builds the request and parses the response. */

import type { TProperties } from 'typebox'
import { errorMessage, isMailscoutError } from '../../../../common/errors.ts'
import { brokenLoginError, hasBrokenLogin } from '../../../../common/url-login.ts'
import { type Answer, exchange } from '../../http/exchange.ts'
import { directNetwork } from '../../http/network.ts'
import type { HttpRequest } from '../../http/request.ts'
import { withoutSecrets } from '../../http/secrets.ts'
import { conclude, type Verdict } from '../../http/verdict.ts'
import type { Callbacks, Gateway, Sms } from './gateway.ts'
import type { KindOf, SettingError, SettingsOf } from './kind.ts'
import { causeOf, Rejection } from './rejection.ts'

type Parts<P extends TProperties> = Pick<KindOf<P>, 'fields' | 'errorsOf'> & {
  request: (settings: SettingsOf<P>, sms: Sms) => HttpRequest
  read: (answer: Answer, settings: SettingsOf<P>) => Verdict
  callbacks?: (settings: SettingsOf<P>) => Callbacks
}

/** Matches errors about the receipt URL, for which a provider may reject the whole message. */
const aboutReceiptUrl = /\b21609\b|callback|whendelivered|\bdlr/i

export const httpKind = <P extends TProperties>({
  request,
  read,
  callbacks,
  ...parts
}: Parts<P>): KindOf<P> => ({
  errorsOf: urlErrors,
  ...parts,
  create(settings, { runtime, network = directNetwork }) {
    const { name, kind } = settings
    const hide = withoutSecrets(settings)
    const sendOnce: Gateway['send'] = async ({ signal, ...sms }) => {
      const answer = await exchange(name, request(settings, sms), { runtime, network, signal })
      const token = sms.receiptUrl?.split('/').at(-1)
      const hideAll = (text: string) => hide(token === undefined ? text : text.replaceAll(token, '…'))
      const verdict = read(answer, settings)
      try {
        return conclude(name, answer, verdict, hideAll)
      } catch (error) {
        const { outcome, response = answer.body, cause = causeOf(answer.status, response) } = verdict
        throw outcome === 'refused' && cause ? new Rejection(cause, errorMessage(error)) : error
      }
    }
    return {
      name,
      kind,
      ...(callbacks && { callbacks: callbacks(settings) }),
      async send({ receiptUrl, ...sms }) {
        if (receiptUrl === undefined) return await sendOnce(sms)
        try {
          return { ...(await sendOnce({ ...sms, receiptUrl })), givesReceipt: true }
        } catch (error) {
          if (!isMailscoutError(error, 'GATEWAY_REFUSED') || !aboutReceiptUrl.test(error.message)) throw error
          return await sendOnce(sms)
        }
      },
    }
  },
})

function urlErrors(settings: object): SettingError[] {
  const url = 'url' in settings ? String(settings.url) : 'http://default'
  if (hasBrokenLogin(url, { pathMayHaveAt: true })) return [{ path: '.url', message: brokenLoginError }]
  if (URL.canParse(url) && /^https?:\/\/[^/?#]+[^?#]*$/.test(url)) return []
  return [{ path: '.url', message: 'must be an http:// or https:// address without a query' }]
}
