import type { Parcel } from '../channel.ts'
import { detailsOf, withLink, withoutMentions } from '../plain-text.ts'

/** Without `parse_mode` nothing is markup. The link is in the text, as a button accepts only some URLs. */
export const messageOf = (chat: string, parcel: Parcel) => ({
  chat_id: chat,
  text: withLink(withoutMentions(`${parcel.message.title}\n${detailsOf(parcel)}`), parcel),
  link_preview_options: { is_disabled: true },
})
