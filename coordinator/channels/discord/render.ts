import { cutTo } from '../../core/text/tidy.ts'
import type { OutgoingMessage } from '../channel.ts'
import { detailsOf, escapeMarkdown, withLink, withoutMentions } from '../plain-text.ts'

const suppressEmbeds = 4
const contentLengthMax = 2000

/** Discord uses angle brackets for mentions, timestamps and custom emoji. */
const literal = (text: string): string => escapeMarkdown(withoutMentions(text)).replaceAll('<', '\\<')

export function messageOf(outgoing: OutgoingMessage) {
  const text = `**${literal(outgoing.message.title)}**\n${literal(detailsOf(outgoing))}`
  return {
    content: withLink(cutTo(text, contentLengthMax - withLink('', outgoing).length), outgoing),
    allowed_mentions: { parse: [] },
    flags: suppressEmbeds,
  }
}
