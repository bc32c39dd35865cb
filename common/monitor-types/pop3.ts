import { type MonitorType, serviceCheck, serviceFields } from './monitor-type.ts'

export const pop3 = {
  ...serviceCheck,
  title: 'POP3 service check',
  fields: [...serviceFields, 'messages'],
  required: ['host', 'port', 'tls'],
  ports: { implicit: 995, starttls: 110, none: 110 },
  schemes: { pop3: 'starttls', pop3s: 'implicit' },
} as const satisfies MonitorType
