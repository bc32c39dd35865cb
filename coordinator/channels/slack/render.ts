/** Slack shows `blocks`, and `text` only in notifications. Mattermost shows `text`, as Markdown. */

import { cutTo } from '../../core/text/tidy.ts'
import type { OutgoingMessage } from '../channel.ts'
import { detailsOf, escapeMarkdown, withLink, withoutMentions } from '../plain-text.ts'

const escapeControls = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')

/** Truncates again after escaping, which expands a character to up to five. Slack rejects a longer text. */
const plain = (text: string, lengthMax: number) => ({
  type: 'plain_text',
  text: cutTo(escapeControls(withoutMentions(text)), lengthMax),
  emoji: false,
})

export function postOf(outgoing: OutgoingMessage) {
  const { message, link } = outgoing
  const details = detailsOf(outgoing)
  // A button would make Slack call back an app that does not exist.
  const answer =
    link === null ? [] : [{ type: 'section', text: { type: 'mrkdwn', text: `<${link}|Acknowledge>` } }]
  return {
    text: withLink(escapeControls(escapeMarkdown(withoutMentions(`${message.title}\n${details}`))), outgoing),
    blocks: [
      { type: 'header', text: plain(message.title, 150) },
      { type: 'section', text: plain(details, 3000) },
      ...answer,
    ],
    unfurl_links: false,
    unfurl_media: false,
  }
}
