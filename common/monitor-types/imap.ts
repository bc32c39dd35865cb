import { type MonitorType, serviceCheck, serviceFields } from './monitor-type.ts'

export const imap = {
  ...serviceCheck,
  title: 'IMAP service check',
  fields: [...serviceFields, 'folder', 'messages', 'oldest_s', 'quota_percent'],
  required: ['host', 'port', 'tls'],
  ports: { implicit: 993, starttls: 143, none: 143 },
  schemes: { imap: 'starttls', imaps: 'implicit' },
} as const satisfies MonitorType
