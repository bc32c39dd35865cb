/** Accepts only JSON or an empty body, decoded with the charset that the request declares. */

import { decodeText } from '../../common/encoding.ts'
import { errorMessage, MailscoutError } from '../../common/errors.ts'
import { jsonError } from '../../common/json.ts'
import type { ApiServer } from './context.ts'

export function takeJsonOnly(app: ApiServer, bodyLimit: number): void {
  const parse = app.getDefaultJsonParser('error', 'error')
  app.removeAllContentTypeParsers()
  app.addContentTypeParser<Buffer>(
    'application/json',
    { parseAs: 'buffer', bodyLimit },
    (request, bytes, done) => {
      const text = textOf(bytes, request.headers['content-type'])
      if (text instanceof Error) return done(text)
      // Many clients send a JSON content type with an empty body.
      if (text === '') return done(null, undefined)
      return parse(request, text, (error, value) =>
        done(error === null ? null : (syntaxError(text) ?? error), value),
      )
    },
  )
}

function textOf(bytes: Buffer, contentType = ''): string | Error {
  try {
    return decodeText(bytes, /charset\s*=\s*"?([^\s";]+)/i.exec(contentType)?.[1])
  } catch (error) {
    return new MailscoutError('REQUEST_INVALID', `The body ${errorMessage(error)}`)
  }
}

function syntaxError(text: string): Error | undefined {
  const error = jsonError(text)
  return error === undefined
    ? undefined
    : new MailscoutError('REQUEST_INVALID', `The body is not valid JSON: ${error}`)
}
