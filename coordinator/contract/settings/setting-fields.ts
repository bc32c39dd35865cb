/** The fields that the schemas of the operator's settings share. */

import { Type } from 'typebox'
import { isMailAddress } from '../../../common/mail/headers.ts'
import { mailboxError, readMailbox } from '../../../common/typed.ts'
import { HostName } from '../../../common/wire/schema.ts'
import { readPastedHost } from '../monitors/pasted-host.ts'
import { field, Truth } from '../schemas.ts'

export const secret = (description: string) =>
  Type.String({
    minLength: 1,
    maxLength: 1000,
    verbatim: true,
    expects: 'text of 1 to 1,000 characters',
    description: `${description}. Responses show a mask, and sending the mask back keeps it`,
    examples: ['********'],
  })
export const line = (description: string, example: string) =>
  Type.String({ minLength: 1, maxLength: 320, expects: 'one line of text', description, examples: [example] })
export const host = (description: string, example: string) =>
  Type.String({
    ...HostName,
    expects: 'a host name or IP address',
    read: (text: string) => readPastedHost(text).host,
    description,
    examples: [example],
  })
export const mailbox = (description: string, example: string) =>
  Type.Refine(
    Type.String({
      maxLength: 320,
      expects: 'a mail address',
      read: readMailbox,
      findError: mailboxError,
      description,
      examples: [example],
    }),
    isMailAddress,
  )
export const port = (description: string, example: number) =>
  Type.Integer({ minimum: 1, maximum: 65_535, description, examples: [example] })

export const verifyTls = Type.Optional(
  field(Truth, 'False accepts any certificate, so an impostor could get the login. Default: true', true),
)
