/** The domains on which our DANE and MTA-STS verdicts are compared with Postfix. */
import type { Zone } from './signed-zones.ts'

/** What a sender does. `unverified`: it delivers without having authenticated the domain's server. */
export type Delivery = 'verified' | 'unverified' | 'none'

/**
 * In records, HERE is the domain, THERE a second zone, and SERVER the server's address. KEY, KEY512, FULLKEY,
 * CERT and CA stand for TLSA data.
 */
export type Row = {
  title: string
  delivery: Delivery
  here: Omit<Zone, 'name'>
  there?: Omit<Zone, 'name'>
  /** By default it presents a current certificate for mx.HERE, and that of the CA. */
  server?: { name?: string; isExpired?: boolean; omitsCa?: boolean; isSelfSigned?: boolean; noTls?: boolean }
  /** The `mx` of an enforced MTA-STS policy. Without it, the row is about DANE. */
  policy?: string
}

const stale = `3 1 1 ${'ab'.repeat(32)}`
const current = '3 1 1 KEY'
const anchor = '2 1 1 CA'
const tlsa = (...data: string[]) => data.map((one) => `_25._tcp.mx TLSA ${one}`)
const host = (...data: string[]) => ({ records: ['mx A SERVER', ...tlsa(...data)] })
const own = (...data: string[]) => ({ records: ['@ MX 10 mx', ...host(...data).records] })
const alias = (...data: string[]) => ({ records: ['@ MX 10 mx', 'mx CNAME mx.THERE.', ...tlsa(...data)] })
const hosted = { records: ['@ MX 10 mx.THERE.'] }
const tlsaAlias = { records: [...own().records, '_25._tcp.mx CNAME _25._tcp.mx.THERE.'] }
const lame = { records: [...own().records, '_tcp.mx NS gone'] }
const unsigned = (zone: Row['here']) => ({ ...zone, isUnsigned: true })
const expired = (zone: Row['here']) => ({ ...zone, isExpired: true })
const stripped = (type: string, zone: Row['here']) => ({ ...zone, withoutSignatureOf: type })
const policy = 'mx.HERE'

const row = (title: string, delivery: Delivery, here: Row['here'], more: Partial<Row> = {}): Row => ({
  title,
  delivery,
  here,
  ...more,
})

export const rows: Row[] = [
  row('a matching key', 'verified', own(current)),
  row('a matching certificate', 'verified', own('3 0 1 CERT')),
  row('a matching SHA-512', 'verified', own('3 1 2 KEY512')),
  row('a stale record', 'none', own(stale)),
  row('a rollover', 'verified', own(stale, current)),
  row('a stale SHA-512 beside a matching SHA-256', 'none', own(current, `3 1 2 ${'ab'.repeat(64)}`)),
  row('a stale SHA-512 beside the full key', 'verified', own('3 1 0 FULLKEY', `3 1 2 ${'ab'.repeat(64)}`)),
  row('no TLSA record', 'unverified', own()),
  row('usage 1', 'unverified', own('1 1 1 KEY')),
  row('a short digest', 'unverified', own('3 1 1 abcd')),
  row('a digest published as the full key', 'unverified', own('3 1 0 KEY')),
  row('no STARTTLS', 'none', own(current), { server: { noTls: true } }),
  row('an expired certificate for another name', 'verified', own(current), {
    server: { isExpired: true, name: 'mx.THERE' },
  }),
  row('an anchor', 'verified', own(anchor)),
  row('an anchor that is not sent', 'none', own(anchor), { server: { omitsCa: true } }),
  row('an anchor and an expired certificate', 'none', own(anchor), { server: { isExpired: true } }),
  row('an anchor and another name', 'none', own(anchor), { server: { name: 'mx.THERE' } }),
  row("an anchor and the domain's name", 'verified', own(anchor), { server: { name: 'HERE' } }),
  row('an anchor and a wildcard', 'verified', own(anchor), { server: { name: '*.HERE' } }),
  row("the server's key as an anchor", 'none', own('2 1 1 KEY')),
  row('no MX record', 'none', { records: ['@ A SERVER', `_25._tcp TLSA ${stale}`] }),

  row('an unsigned zone', 'unverified', unsigned(own(stale))),
  row('an unsigned zone that fails TLSA look-ups', 'unverified', unsigned(lame)),
  row('an unsigned provider', 'unverified', hosted, { there: unsigned(host(stale)) }),
  row('a signed provider', 'verified', hosted, { there: host(current) }),
  row('an unsigned domain at a signed provider', 'unverified', unsigned(hosted), { there: host(current) }),
  row('an unsigned domain at a provider with a stale record', 'none', unsigned(hosted), {
    there: host(stale),
  }),

  row('expired signatures', 'none', expired(own(current))),
  row('expired signatures at the provider', 'none', hosted, { there: expired(host(current)) }),
  row('a TLSA record without a signature', 'none', stripped('TLSA', own(current))),
  row('an address without a signature', 'none', stripped('A', own(current))),
  row('no proof that there is no TLSA record', 'none', stripped('NSEC', own())),
  row('a signed zone that fails TLSA look-ups', 'none', lame),

  row('an alias with the record at its target', 'verified', alias(stale), { there: host(current) }),
  row('an alias with a stale record at its target', 'none', alias(current), { there: host(stale) }),
  row('an alias with a record of its own', 'verified', alias(current), { there: host() }),
  row('an alias into an unsigned zone', 'verified', alias(current), { there: unsigned(host(stale)) }),
  row('an alias into an unsigned zone, with a stale record', 'none', alias(stale), {
    there: unsigned(host()),
  }),
  row('an unsigned alias into a signed zone', 'unverified', unsigned(alias()), { there: host(stale) }),
  row("an anchor at the target, and the target's name", 'verified', alias(), {
    there: host(anchor),
    server: { name: 'mx.THERE' },
  }),
  row("an anchor at the target, and the alias's name", 'none', alias(), { there: host(anchor) }),
  row("an anchor at the alias, and the target's name", 'none', alias(anchor), {
    there: host(),
    server: { name: 'mx.THERE' },
  }),
  row('a TLSA alias', 'verified', tlsaAlias, { there: host(current) }),
  row('a TLSA alias to nothing', 'unverified', tlsaAlias, { there: host() }),
  row('a TLSA alias into an unsigned zone', 'unverified', tlsaAlias, { there: unsigned(host(stale)) }),
  row('a TLSA alias into a broken zone', 'none', tlsaAlias, { there: expired(host(current)) }),

  row('a signed zone', 'verified', own(), { policy }),
  row('an unsigned zone', 'verified', unsigned(own()), { policy }),
  row('a broken zone', 'none', expired(own()), { policy }),
  row('a wildcard in the policy', 'verified', own(), { policy: '*.HERE' }),
  row('a wildcard certificate', 'verified', own(), { policy, server: { name: '*.HERE' } }),
  row('a host outside the policy', 'none', own(), { policy: 'old.HERE' }),
  row("a certificate for the domain's name", 'none', own(), { policy, server: { name: 'HERE' } }),
  row('an expired certificate', 'none', own(), { policy, server: { isExpired: true } }),
  row('a self-signed certificate', 'none', own(), { policy, server: { isSelfSigned: true } }),
  row('no STARTTLS', 'none', own(), { policy, server: { noTls: true } }),
  row('an alias', 'verified', alias(), { policy, there: host() }),
  row("an alias with the target's certificate", 'none', alias(), {
    policy,
    there: host(),
    server: { name: 'mx.THERE' },
  }),
]
