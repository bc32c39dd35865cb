/** The parts of Twilio's REST API that SMS and phone calls share. */
import { Type } from 'typebox'
import { basicLogin, formRequest, type HttpRequest } from './request.ts'

export const urlDefault = 'https://api.twilio.com'

export const Created = Type.Object({ sid: Type.String(), status: Type.String() })
export const Refusal = Type.Object({ code: Type.Number(), message: Type.String() })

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
