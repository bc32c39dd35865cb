/**
 * A provider's configuration just after it was applied. Unlike in the other rows, customers differ widely in
 * size, monitors are of several types, and none of them is up yet.
 */
const kinds = [
  (domain: string) => ({ kind: 'roundtrip', target: { address: `scout@${domain}` } }),
  (domain: string) => ({ kind: 'smtp', target: { host: `mx.${domain}` } }),
  (domain: string) => ({
    kind: 'imap',
    target: { host: `imap.${domain}`, auth: { user: `scout@${domain}`, password: domain } },
  }),
]

/** The customer at place n has 1/n of the largest one's monitors. */
function sizesOf(monitors: number): number[] {
  const shares = Array.from({ length: Math.ceil(monitors / 50) }, (_, place) => 1 / (place + 1))
  const total = shares.reduce((sum, share) => sum + share)
  const sizes = shares.map((share) => Math.floor((monitors * share) / total))
  const rest = monitors - sizes.reduce((sum, size) => sum + size)
  return sizes.with(0, (sizes[0] ?? 0) + rest)
}

export function configOf(monitors: number): object {
  const customers = sizesOf(monitors).map((size, place) => ({
    name: `Firm ${place + 1}`,
    service_level: 'standard',
    contacts: [{ name: 'Desk', methods: [{ kind: 'sms', address: `+614${12_000_000 + place}` }] }],
    escalation_policies: [{ name: 'Mail', steps: [{ after_s: 0, contacts: ['Desk'] }] }],
    monitors: Array.from({ length: size }, (_, index) => {
      const domain = `d${Math.floor(index / kinds.length)}.firm${place + 1}.example`
      const ofKind = kinds[index % kinds.length]?.(domain)
      return { name: `${domain} ${ofKind?.kind}`, ...ofKind, escalation_policy: 'Mail' }
    }),
  }))
  return { customers }
}
