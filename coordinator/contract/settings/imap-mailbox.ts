import { Type } from 'typebox'
import { MailAccount } from './mail-account.ts'
import { line } from './setting-fields.ts'

const { smtp: _, ...login } = MailAccount.properties

/** The fields of a mailbox that the coordinator reads. Each use words `address` and `user` itself. */
export const imapMailboxFields = {
  ...login,
  folder: Type.Optional(line('The folder to read. Default: INBOX', 'INBOX')),
}
