/** Records, and parts of records, that receivers discard. */
import { generateKeyPairSync } from 'node:crypto'
import { expect, test } from 'vitest'
import { checkAcme, soundDomain } from '../../support/probe/domain-check.ts'
import { type Table, testResolver } from '../../support/servers/resolver.ts'

const names = {
  spf: 'acme.test',
  dkim: 's1._domainkey.acme.test',
  dmarc: '_dmarc.acme.test',
  mta_sts: '_mta-sts.acme.test',
  tls_rpt: '_smtp._tls.acme.test',
}
const key = generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'der' })
const dkim = `k=ed25519; p=${key.subarray(-32).toString('base64')}`

async function check(changes: Table) {
  const consent = { 'acme.test._report._dmarc.agency.test': { TXT: ['v=DMARC1'] } }
  await using resolver = await testResolver({ ...soundDomain(), ...consent, ...changes })
  return await checkAcme(resolver, { selectors: [{ domain: 'acme.test', selector: 's1' }] })
}

test.each<[keyof typeof names, string, RegExp]>([
  ['dmarc', ' v=DMARC1; p=reject', /^bad dmarc_invalid.*" v=DMARC1; p=reject".*starts with a space/],
  ['dmarc', '"v=DMARC1; p=reject"', /^bad dmarc_invalid.*quotation mark/],
  ['dmarc', '\ufeffv=DMARC1; p=reject', /^bad dmarc_invalid.*\\ufeff.*not ASCII/],
  ['dmarc', 'v=DMARC1;\u00a0p=reject', /^bad dmarc_invalid.*\\u00a0p=reject/],
  ['dmarc', 'v=DMARC1; p=none| v=DMARC1; p=reject', /^good partly_ignored: The DMARC policy is none.*space/],
  ['dmarc', 'v=DMARC1; p=reject; t=y', /^good: The DMARC policy is quarantine.*test mode.*reject/],
  ['dmarc', 'v=DMARC1; p=quarantine; t=y', /^good: The DMARC policy is none/],
  ['dmarc', 'v=DMARC1; p=reject; t=yes', /^good partly_ignored: The DMARC policy is reject.*"t=yes"/],
  ['dmarc', 'v=DMARC1; p=reject; pct=0', /^good partly_ignored: .*is reject.*obsolete.* 0 %.*quarantine/],
  ['dmarc', 'v=DMARC1; p=reject; pct=100; fo=1:d; ri=3600; aspf=S;', /^good: The DMARC policy is reject.$/],
  ['dmarc', 'v=DMARC1; p=reject; rua=reports@acme.test', /^good partly_ignored.*No report.*"mailto:"/],
  ['dmarc', 'v=DMARC1; p=none; ruf=mailto:a@acme.test,b@acme.test', /^good partly_ignored.*"b@acme.test"/],
  ['dmarc', 'v=DMARC1; p=none; rua=mailto: a@acme.test', /^good partly_ignored.*No report/],
  ['dmarc', 'v=DMARC1; p=none; rua=mailto:a@acme.test; mailto:b@acme.test', /^good partly.*"mailto:b@/],
  ['dmarc', 'v=DMARC1; p=none; rua=mailto:a@eu.acme.test!10m , mailto:b@agency.test', /^good: /],
  ['dmarc', 'v=DMARC1; p=none; rua=mailto:a@other.test', /^good partly.*acme.test._report._dmarc.other.test/],
  ['dmarc', 'v=DMARC1; p=reject; adkim=strict; sq=none', /^good partly_ignored.*"adkim=strict".*"sq=none"/],
  ['spf', ' v=spf1 mx -all', /^absent spf_missing.*starts with a space/],
  ['spf', 'v=spf1include:a.test -all', /^absent spf_missing.*does not start with "v=spf1 "/],
  ['spf', 'v=spf1 -all|"v=spf1 mx -all"', /^good partly_ignored.*quotation mark/],
  ['spf', 'v=spf1 -all|spf2.0/pra -all', /^good: /],
  ['spf', 'v=spf1 -all ip4:192.0.2.1', /^good partly_ignored.*"ip4:192.0.2.1"/],
  ['spf', 'v=spf1 include=a.test -all exp=why.test', /^good partly_ignored.*ignore "include=a.test"[^"]*$/],
  ['dkim', `v=DKIM1; t=s:y; ${dkim}`, /^good partly_ignored.*t=y/],
  ['dkim', `v=DKIM1;\u00a0${dkim}`, /^bad dkim_key_unusable.*not ASCII/],
  ['dkim', `"v=DKIM1; ${dkim}"`, /^bad dkim_key_unusable.*quotation mark/],
  ['dkim', `${dkim}; v=DKIM1`, /^bad dkim_key_unusable.*does not start with "v=DKIM1;"/],
  ['mta_sts', ' v=STSv1; id=1', /^bad mta_sts_invalid.*starts with a space/],
  ['mta_sts', 'id=1; v=STSv1', /^bad mta_sts_invalid.*does not start/],
  ['tls_rpt', 'v=spf1 -all', /^absent tls_rpt_missing/],
  ['tls_rpt', 'v=TLSRPTv1; rua=mailto:a@b.test, https://b.test/r?a=1', /^good: .*a@b.test and https/],
  ['tls_rpt', 'v=TLSRPTv1; rua=a@b.test', /^bad tls_rpt_invalid.*"mailto:"/],
  ['tls_rpt', 'v=TLSRPTv1; rua=mailto:a@b.test,http://b.test', /^good partly_ignored.*"http:/],
  ['tls_rpt', 'v=TLSRPTv1;', /^bad tls_rpt_invalid.*no valid address/],
  ['tls_rpt', 'v=tlsrptv1; rua=mailto:a@b.test', /^bad tls_rpt_invalid.*upper and lower case/],
  ['tls_rpt', 'v=TLSRPTv1; rua=mailto:a@b.test|v=TLSRPTv1; rua=mailto:b@b.test', /^bad.* 2 TLS-RPT records/],
])('%s: %j', async (name, texts, expected) => {
  expect((await check({ [names[name]]: { TXT: texts.split('|') } })).said(name)).toMatch(expected)
})

test.each(['acme.test', '_dmarc.acme.test.acme.test'])(
  'a DMARC record at %s is pointed out',
  async (name) => {
    const { said } = await check({ [names.dmarc]: {}, [name]: { TXT: ['v=DMARC1; p=reject'] } })
    expect(said('dmarc')).toMatch(new RegExp(`^absent dmarc_missing.*one at ${name},`))
  },
)

test('a discarded record is shown as published, so that it counts as a change', async () => {
  const { records } = await check({ [names.dmarc]: { TXT: [' v=DMARC1; p=reject'] } })
  expect(records.find(({ kind }) => kind === 'dmarc')?.values).toEqual(['" v=DMARC1; p=reject"'])
})
