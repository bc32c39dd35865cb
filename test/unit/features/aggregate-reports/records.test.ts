import { expect, test } from 'vitest'
import { admit } from '../../../../coordinator/features/aggregate-reports/core/admit.ts'
import { recordsFor } from '../../../../coordinator/features/aggregate-reports/core/records.ts'

const address = 'reports+0123456789abcde@provider.example'
const uri = `mailto:${address}`

const recordsWith = (zone: Record<string, string[] | null>, domain = 'acme.example') =>
  recordsFor(domain, [address], async (name) => (name in zone ? (zone[name] ?? null) : []))

test('a domain without records needs three, and no consent from its own organization', async () => {
  expect(await recordsWith({})).toMatchObject([
    { name: '_dmarc.acme.example', value: `v=DMARC1; p=none; rua=${uri}`, status: 'missing' },
    { name: 'acme.example._report._dmarc.provider.example', value: 'v=DMARC1', status: 'missing' },
    { name: '_smtp._tls.acme.example', value: `v=TLSRPTv1; rua=${uri}`, status: 'missing' },
  ])
  expect((await recordsWith({}, 'eu.provider.example')).map(({ purpose }) => purpose)).toEqual([
    'dmarc',
    'tls',
  ])
})

test.each([
  [['v=DMARC1;p=reject;'], `v=DMARC1; p=reject; rua=${uri}`, 'wrong'],
  [
    ['v=spf1 -all', 'v=DMARC1; p=reject; RUA = mailto:a@x.example!10m, mailto:b@y.example; adkim=s'],
    `v=DMARC1; p=reject; adkim=s; rua=mailto:a@x.example!10m,mailto:b@y.example,${uri}`,
    'wrong',
  ],
  [[`v=DMARC1; p=none; ruf=${uri}`], `v=DMARC1; p=none; ruf=${uri}; rua=${uri}`, 'wrong'],
  [[`v=DMARC1;p=none;rua=${uri.toUpperCase()}!5m`], `v=DMARC1;p=none;rua=${uri.toUpperCase()}!5m`, 'ok'],
  [
    ['v=DMARC1; p=reject; rua=mailto:a@x.example', `v=DMARC1; p=none; rua=${uri}`],
    `v=DMARC1; p=reject; rua=mailto:a@x.example,${uri}`,
    'wrong',
  ],
  [null, `v=DMARC1; p=none; rua=${uri}`, 'unknown'],
])('%j becomes %s', async (published, value, status) => {
  expect((await recordsWith({ '_dmarc.acme.example': published }))[0]).toMatchObject({ value, status })
})

test("an inherited record is extended where it is, and the consent is for that record's domain", async () => {
  const zone = {
    '_dmarc.acme.co.uk': ['v=DMARC1; p=reject'],
    'acme.co.uk._report._dmarc.provider.example': ['v=DMARC1;'],
  }
  expect(await recordsWith(zone, 'a.b.acme.co.uk')).toMatchObject([
    { name: '_dmarc.acme.co.uk', status: 'wrong' },
    { status: 'ok' },
    { name: '_smtp._tls.a.b.acme.co.uk' },
  ])
})

test("a flood of reports uses up only its own signer's quota for the day", () => {
  const copy = (report_id: string, signer: string | null) =>
    ({ kind: 'dmarc', reporter: 'x', report_id, begin_ms: 0, end_ms: 1, records: 1, signer }) as const
  const flood = Array.from({ length: 2000 }, (_, n) => copy(`${n}`, `user${n}@host${n}.stranger.example`))
  const late = [copy('a', 'x@stranger.example'), copy('b', 'dmarc@receiver.example'), copy('c', null)]
  expect([...admit(flood, late).admissions.values()]).toMatchObject([
    { status: 'refused', refusal: { code: 'over_limit' } },
    { status: 'stored' },
    { status: 'stored' },
  ])
})
