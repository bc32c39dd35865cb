import { type MonitorType, serviceCheck, serviceFields } from './monitor-type.ts'

/** Without a host, it checks the MX of the address. */
export const smtp = {
  ...serviceCheck,
  title: 'SMTP service check',
  since: [0, 2],
  fields: ['address', ...serviceFields],
  required: ['port', 'tls'],
  ports: { opportunistic: 25, required: 25, implicit: 465, starttls: 587, none: 25 },
  schemes: { smtp: 'opportunistic', smtps: 'implicit', submission: 'starttls' },
  form: { ...serviceCheck.form, addressHint: 'Checked with RCPT TO; no message is sent' },
} as const satisfies MonitorType
