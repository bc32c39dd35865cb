import { type MonitorType, mailTest, serviceFields } from './monitor-type.ts'

export const outgoing = {
  ...mailTest,
  title: 'Outgoing mail (send through a smart host)',
  summary: 'sends a test message from `address` through `host`, and waits for it at the probe',
  sender: 'customer',
  arrival: 'inbox',
  setup: 'nothing',
  checksRoutes: false,
  fields: ['address', ...serviceFields],
  required: ['address', 'host'],
  ports: { starttls: 587, implicit: 465, none: 587 },
  form: {
    first: ['address', 'host', 'auth'],
    addressLabel: 'Sender',
    addressHint: 'An address that the smart host or sending service may send from',
  },
} as const satisfies MonitorType
