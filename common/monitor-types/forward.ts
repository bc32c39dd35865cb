import { type MonitorType, mailFields, mailTest } from './monitor-type.ts'

export const forward = {
  ...mailTest,
  title: 'Forward (send and get it forwarded back)',
  summary: 'sends a test message and waits until it is forwarded to `forward_address`',
  sender: 'probe',
  arrival: 'forward_mailbox',
  setup: 'forward',
  checksRoutes: false,
  fields: mailFields,
  required: ['address'],
  form: {
    first: ['address'],
    addressHint: 'A dedicated address in your domain. You set up its forward next',
  },
} as const satisfies MonitorType
