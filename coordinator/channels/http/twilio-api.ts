/** The parts of Twilio's REST API that SMS and phone calls share. */
import { Type } from 'typebox'
import type { Answer } from './exchange.ts'
import { basicLogin, formRequest, type HttpRequest } from './request.ts'
import { trialTemplatesOnly } from './twilio-errors.ts'
import { parsed } from './verdict.ts'

export const urlDefault = 'https://api.twilio.com'

export const Created = Type.Object({ sid: Type.String(), status: Type.String() })
const Refusal = Type.Object({ code: Type.Number(), message: Type.String() })

/** Appended to a callback URL. Without it, Twilio does not repeat a request that got an error. */
export const retryOptions = '#rp=all&rc=3'

/** Undefined if the response is not one of Twilio's errors. */
export function refusalIn(answer: Answer): { code: number; text: string } | undefined {
  const refusal = parsed(Refusal, answer)
  if (refusal === undefined) return undefined
  const { code, message } = refusal
  const isTrial = code === trialTemplatesOnly || /\btrial accounts?\b/i.test(message)
  return { code, text: `${code} ${isTrial ? 'Alerts need an upgraded Twilio account. ' : ''}${message}` }
}

export const twilioRequest = (
  { account, secret, url = urlDefault }: { account: string; secret: string; url?: string | undefined },
  resource: 'Messages' | 'Calls',
  fields: Record<string, string>,
): HttpRequest =>
  formRequest(
    `${url}/2010-04-01/Accounts/${encodeURIComponent(account)}/${resource}.json`,
    fields,
    basicLogin(account, secret),
  )
