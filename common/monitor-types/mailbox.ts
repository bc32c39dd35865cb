import { type MonitorType, mailFields, mailTest } from './monitor-type.ts'

export const mailbox = {
  ...mailTest,
  title: 'Mailbox check (send and find it)',
  summary: 'sends a test message and looks for it in the mailbox',
  sender: 'probe',
  arrival: 'mailbox',
  setup: 'nothing',
  checksRoutes: false,
  fields: [...mailFields, 'mailbox', 'submission'],
  required: ['address', 'mailbox'],
  form: {
    first: ['address', 'mailbox', 'submission'],
    addressHint: 'An address that delivers to the mailbox below',
    initial: { mailbox: { protocol: 'imap' } },
  },
} as const satisfies MonitorType
