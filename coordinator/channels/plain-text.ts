/** Names and SMTP responses are untrusted, so no chat service may interpret them as markup. */
import { detailLines } from '../core/notifications/message.ts'
import { cutTo } from '../core/text/tidy.ts'
import type { OutgoingMessage } from './channel.ts'

/** Fits every provider, even as UTF-8 or with each character escaped, and leaves room for a link. */
const detailsLengthMax = 800

export const detailsOf = ({ message }: OutgoingMessage): string =>
  cutTo(detailLines(message), detailsLengthMax)

export const withLink = (text: string, { link }: OutgoingMessage): string =>
  link === null ? text : `${text}\nAcknowledge: ${link}`

/** A zero-width space keeps `@channel` from being a mention. Mail addresses stay as they are. */
export const withoutMentions = (text: string): string => text.replace(/(?<![A-Za-z0-9])@/g, '@\u200b')

/** Every line starts with one of our labels, so only inline markup needs escaping. */
export const escapeMarkdown = (text: string): string => text.replace(/[\\`*_~|[\]]/g, '\\$&')
