/** The body of a request: JSON or nothing, in the encoding that the request names. */
import { decodeJson } from '../../common/encoding.ts'
import { errorMessage, MailscoutError } from '../../common/errors.ts'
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
      // Many clients announce JSON even if they send nothing.
      if (text === '') return done(null, undefined)
      return parse(request, text, (error, value) =>
        done(error === null ? null : (jsonFault(text) ?? error), value),
      )
    },
  )
}

function textOf(bytes: Buffer, contentType = ''): string | Error {
  try {
    return decodeJson(bytes, /charset\s*=\s*"?([^\s";]+)/i.exec(contentType)?.[1])
  } catch (error) {
    return new MailscoutError('REQUEST_INVALID', `The body ${errorMessage(error)}`)
  }
}

/** Says where the text stops being JSON. */
function jsonFault(text: string): Error | undefined {
  try {
    JSON.parse(text)
    return undefined
  } catch (error) {
    // They quote the text around the place.
    const words = errorMessage(error).replace(/password/i.test(text) ? /, (\.\.\.)?".*$/s : '', '')
    const stumble = text[Number(/position (\d+)/.exec(words)?.[1])] ?? /token '(.)'/u.exec(words)?.[1] ?? ''
    const quotes = /['`\u00ab\u00bb\u2018-\u201f]/.test(stumble)
      ? `. It needs plain quotes (") instead of ${stumble}`
      : ''
    return new MailscoutError('REQUEST_INVALID', `The body is not valid JSON: ${words}${quotes}`)
  }
}
