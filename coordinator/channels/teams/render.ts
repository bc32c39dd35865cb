/** Renders an Adaptive Card. It uses TextRun, because TextBlock and FactSet interpret Markdown. */
import type { Level } from '../../core/notifications/alert.ts'
import type { OutgoingMessage } from '../channel.ts'

const colors: Record<Level, string> = {
  alert: 'attention',
  warning: 'warning',
  recovery: 'good',
  info: 'default',
}

const run = (text: string, look = {}) => ({ type: 'TextRun', text, ...look })
const bold = { weight: 'bolder' }

export function cardOf({ message: { title, level, details }, link }: OutgoingMessage) {
  const content = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.2',
    body: [
      { type: 'RichTextBlock', inlines: [run(title, { ...bold, size: 'medium', color: colors[level] })] },
      ...details.map(([label, value]) => ({
        type: 'RichTextBlock',
        spacing: 'small',
        inlines: [run(`${label}: `, bold), run(value)],
      })),
    ],
    actions: link === null ? [] : [{ type: 'Action.OpenUrl', title: 'Acknowledge', url: link }],
  }
  return {
    type: 'message',
    attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }],
  }
}
