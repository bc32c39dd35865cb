import { type MonitorType, mailFields, mailTest } from './monitor-type.ts'

export const roundtrip = {
  ...mailTest,
  title: 'Round trip (send and get a reply)',
  summary: 'sends a test message and waits for the reply',
  sender: 'probe',
  arrival: 'inbox',
  setup: 'responder',
  checksRoutes: true,
  fields: mailFields,
  required: ['address'],
  form: {
    first: ['address'],
    addressHint: 'A dedicated address on your mail server, delivered to the responder',
  },
} as const satisfies MonitorType
