import type { Level } from '../../core/notifications/alert.ts'
import { shortTitleOf } from '../../core/notifications/sms/alert-text.ts'
import type { OutgoingMessage } from '../channel.ts'
import { detailsOf, withLink } from '../plain-text.ts'

/** Priority 5 can override Do Not Disturb. Tags are shown as emoji. */
export const styles: Record<Level, { priority: number; tags: string[] }> = {
  alert: { priority: 5, tags: ['rotating_light'] },
  warning: { priority: 3, tags: ['warning'] },
  recovery: { priority: 3, tags: ['white_check_mark'] },
  info: { priority: 3, tags: [] },
}

export function publicationOf(topic: string, outgoing: OutgoingMessage) {
  const { message, link } = outgoing
  // A locked phone may show only the title.
  const { title, why } = shortTitleOf(outgoing.alert) ?? { title: message.title, why: null }
  const answer =
    link === null ? {} : { click: link, actions: [{ action: 'view', label: 'Acknowledge', url: link }] }
  return {
    topic,
    title: why === null ? title : `${title} - ${why}`,
    message: withLink(detailsOf(outgoing), outgoing),
    ...styles[message.level],
    ...answer,
  }
}
