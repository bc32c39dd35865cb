import type { OutgoingMessage } from '../channel.ts'
import { detailsOf, withLink, withoutMentions } from '../plain-text.ts'

/** Without `parse_mode`, Telegram parses no markup. The link is text, as buttons accept only some URLs. */
export const messageOf = (chat: string, outgoing: OutgoingMessage) => ({
  chat_id: chat,
  text: withLink(withoutMentions(`${outgoing.message.title}\n${detailsOf(outgoing)}`), outgoing),
  link_preview_options: { is_disabled: true },
})
