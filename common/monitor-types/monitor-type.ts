/**
 * What defines a monitor type. It is plain data, because the dashboard and `mailscout check` read it too and
 * should not have to load a schema library.
 */

export type TlsMode = 'implicit' | 'starttls' | 'none' | 'opportunistic' | 'required' | 'never'

/** Whose server a test message starts from. A service check sends none, and has its code in probe/checks. */
export type Sender = 'probe' | 'customer' | 'nobody'
/** Where the probe waits: at its return address, in the customer's mailbox, or in the operator's. */
export type Arrival = 'inbox' | 'mailbox' | 'forward_mailbox' | 'nowhere'
/** What the user adds to the mail system, so that it passes the message on. */
export type Setup = 'responder' | 'forward' | 'nothing'

export type MonitorType = {
  /** Shown in the dashboard's list of types. */
  title: string
  /** Shown in the API's description. Types with the same summary share one sentence. */
  summary: string
  sender: Sender
  arrival: Arrival
  setup: Setup
  /** Whether each MX host and IP version is also tested apart, once an hour. */
  checksRoutes: boolean
  defaults: { period_s: number; timeout_s: number; slow_s: number }
  /** The fields of its target. Their schemas are in common/wire/assignment.ts. */
  fields: readonly string[]
  required: readonly string[]
  /** The default port of each TLS mode that it accepts. The first mode is the default. */
  ports: Partial<Record<TlsMode, number>>
  /** The URL schemes of `mailscout check`, with their TLS modes. */
  schemes: Record<string, TlsMode>
  form: {
    /** The fields shown first. The others are folded away. */
    first: readonly string[]
    /** Default: Test address. */
    addressLabel?: string
    addressHint?: string
    initial?: object
  }
}

/** A message may take minutes to arrive. */
export const mailTest = {
  defaults: { period_s: 1200, timeout_s: 600, slow_s: 120 },
  ports: { opportunistic: 25, required: 25, never: 25 },
  schemes: {},
} as const

/** Services are used interactively, so people give up after seconds. */
export const serviceCheck = {
  summary: 'connects to the service and checks its responses',
  sender: 'nobody',
  arrival: 'nowhere',
  setup: 'nothing',
  checksRoutes: true,
  defaults: { period_s: 60, timeout_s: 10, slow_s: 2 },
  form: { first: ['host', 'auth'] },
} as const

export const mailFields = ['address', 'host', 'port', 'tls', 'ca', 'legacy_tls'] as const
export const serviceFields = ['host', 'port', 'tls', 'verify_tls', 'ca', 'legacy_tls', 'auth'] as const
