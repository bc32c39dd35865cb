import { type MonitorType, serviceCheck, serviceFields } from './monitor-type.ts'

export const domainFields = ['domain', 'dns_only', 'implicit_mx'] as const

/** Without a host, it follows the MX records of its domain or address. */
export const smtp = {
  ...serviceCheck,
  title: 'SMTP service check',
  fields: ['address', ...domainFields, ...serviceFields],
  required: ['port', 'tls'],
  ports: { opportunistic: 25, required: 25, implicit: 465, starttls: 587, none: 25 },
  schemes: { smtp: 'opportunistic', smtps: 'implicit', submission: 'starttls' },
  form: { first: ['host', 'domain', 'auth'], addressHint: 'Checked with RCPT TO; no message is sent' },
} as const satisfies MonitorType
