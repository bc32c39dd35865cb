/** Compares `mailscout check` with Postfix's `posttls-finger`, on nsd, unbound and a Postfix server. */

import assert from 'node:assert/strict'
import { hash, X509Certificate } from 'node:crypto'
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { problemOf } from '../../../../common/deliverability/problems.ts'
import { systemRuntime } from '../../../../common/runtime.ts'
import type { DomainCheckOutput } from '../../../../probe/cli/deliverability.ts'
import { selfSigned } from '../../../../probe/inbox/self-signed.ts'
import { byLevel } from '../../../support/thorough.ts'
import { useLab } from '../lab/current.ts'
import { SignedZones, txt, type Zone } from '../lab/deliverability/signed-zones.ts'
import { type Delivery, rows as everyRow, type Row } from '../lab/deliverability/tls-table.ts'
import { Unbound } from '../lab/deliverability/unbound.ts'
import { MailHost } from '../lab/mail-host.ts'
import { type Host, removeNamespaces } from '../lab/network.ts'
import { mustRunInside, Programs, runInside } from '../lab/processes.ts'

const kindOf = (row: Row) => `${row.policy ? 'MTA-STS' : 'DANE'} ${row.delivery}`
/** The gate has one row for each verdict. */
const rows = byLevel({
  gate: [...Map.groupBy(everyRow, kindOf).values()].flatMap((like) => like.slice(0, 1)),
  all: everyRow,
})

const named = (row: Row, text: string): string =>
  text.replace(/\bT?HERE\b/g, (word) => `${word.toLowerCase()}${rows.indexOf(row)}.test`)
const keyOf = (pem: string) => new X509Certificate(pem).publicKey.export({ type: 'spki', format: 'der' })

describe('DANE and MTA-STS as a sender sees them', () => {
  const lab = useLab()
  const directory = join(lab.directory, 'sender-tls')
  const caFile = lab.authority.certificateFile
  let host: Host

  function certificateOf(row: Row): string {
    const { name = 'mx.HERE', isExpired, isSelfSigned, omitsCa } = row.server ?? {}
    if (isSelfSigned) {
      const { key, cert } = selfSigned(named(row, name), systemRuntime)
      return `${key}\n${cert}`
    }
    const file = lab.authority.issue(named(row, name), { days: isExpired ? -1 : 30 })
    return readFileSync(file, 'utf8') + (omitsCa ? '' : readFileSync(caFile, 'utf8'))
  }

  /** Each row has an smtpd on an address of its own. */
  function prepare(row: Row, index: number): { service: string; zones: Zone[] } {
    const address = lab.network.addAddress(host, 10 + index)
    const pem = certificateOf(row)
    const file = join(directory, `${index}.pem`)
    writeFileSync(file, pem)
    const words: Record<string, string> = {
      SERVER: address,
      KEY: hash('sha256', keyOf(pem)),
      KEY512: hash('sha512', keyOf(pem)),
      FULLKEY: keyOf(pem).toString('hex'),
      CERT: hash('sha256', new X509Certificate(pem).raw),
      CA: hash('sha256', keyOf(readFileSync(caFile, 'utf8'))),
    }
    const policy = row.policy ? [txt('_mta-sts', 'v=STSv1; id=1'), `mta-sts A ${host.address}`] : []
    const zoneOf = (name: string, zone: Row['here']): Zone => ({
      ...zone,
      name: named(row, name),
      records: [...zone.records, ...policy].map((line) =>
        named(row, line).replace(/\w+$/, (word) => words[word] ?? word),
      ),
    })
    const tls = row.server?.noTls ? 'smtpd_tls_security_level=none' : `smtpd_tls_chain_files=${file}`
    return {
      service: `${address}:25/inet=${address}:25 inet n - n - - smtpd -o ${tls}`,
      zones: [zoneOf('HERE', row.here), ...(row.there ? [zoneOf('THERE', row.there)] : [])],
    }
  }

  async function servePolicies(programs: Programs): Promise<void> {
    const sites = rows.flatMap((row) => {
      if (row.policy === undefined) return []
      const name = named(row, 'mta-sts.HERE')
      writeFileSync(
        join(directory, name),
        `version: STSv1\nmode: enforce\nmx: ${named(row, row.policy)}\nmax_age: 86400\n`,
      )
      return `${name}=${lab.authority.issue(name)}`
    })
    const script = join(import.meta.dirname, '../lab/inside/serve-policies.ts')
    const command = [process.execPath, script, directory, ...sites]
    await programs.start({ name: 'policies', at: host, command }).awaitLog(/serving policies/)
  }

  before(async () => {
    mkdirSync(directory)
    const programs = new Programs(join(lab.directory, 'log/sender-tls'))
    host = lab.network.addHost({ name: 'sendertls' })
    const prepared = rows.map(prepare)
    const zones = prepared.flatMap((one) => one.zones)
    const names = new SignedZones(programs, host, join(directory, 'zones'), { name: '.', records: [] }, zones)
    await names.publish()
    await new Unbound(programs, host, directory, names).load()
    appendFileSync(join(host.etc, 'resolv.conf'), 'options trust-ad\n')
    const hostname = 'mail.sendertls.test'
    const plan = { host, hostname, domain: 'sendertls.test', certificateFile: lab.authority.issue(hostname) }
    const server = new MailHost({ ...plan, directory: join(directory, 'postfix') }, programs)
    await mustRunInside(host, ['postconf', '-Me', ...prepared.map(({ service }) => service)])
    await Promise.all([server.start(), servePolicies(programs)])
  })

  after(() => removeNamespaces(host.namespace))

  async function byPostfix(row: Row): Promise<{ delivery: Delivery; output: string }> {
    // Postfix does not fetch MTA-STS policies. Its plug-ins pass them on in this form.
    const how = row.policy ? `-l secure -F ${caFile} HERE ${row.policy.replace('*', '')}` : '-l dane HERE'
    const command = `posttls-finger -c -L verbose,summary ${named(row, how)}`
    const { stdout, stderr } = await runInside(host, command.split(' '))
    const output = stdout + stderr
    const trust = /(\w+) TLS connection established/.exec(output)?.[1]
    if (trust === 'Verified') return { delivery: 'verified', output }
    const hasTlsa = /DNSSEC-signed TLSA record/.test(output) && !/all TLSA records unusable/.test(output)
    // It reports a match behind an unsigned MX record as "Trusted".
    const mayDeliver = row.policy === undefined && (!hasTlsa || trust === 'Trusted')
    return { delivery: trust !== undefined && mayDeliver ? 'unverified' : 'none', output }
  }

  async function byMailscout(row: Row): Promise<{ delivery: Delivery; output: string }> {
    const cli = join(import.meta.dirname, '../../../../bin/cli.ts')
    const command = [process.execPath, cli, 'check', named(row, 'HERE'), '--json']
    const { stdout } = await runInside(host, command, { env: { NODE_EXTRA_CA_CERTS: caFile } })
    const own = row.policy ? 'mta_sts' : 'dane'
    const all: DomainCheckOutput[] = JSON.parse(stdout).deliverability.checks
    const checks = all.filter(({ check }) => ['dnssec', 'mx', own].includes(check))
    const output = checks.map(({ status, code, detail }) => `${status} ${code}: ${detail}`).join('\n')
    if (checks.some(({ status, code }) => status !== 'advice' && problemOf(code)?.severity === 'severe'))
      return { delivery: 'none', output }
    const status = checks.find(({ check }) => check === own)?.status
    assert.notEqual(status, 'unknown', output)
    return { delivery: status === 'good' ? 'verified' : 'unverified', output }
  }

  for (const row of rows)
    test(`${row.policy ? 'MTA-STS' : 'DANE'} with ${row.title}: ${row.delivery}`, async () => {
      const [postfix, ours] = await Promise.all([byPostfix(row), byMailscout(row)])
      assert.equal(postfix.delivery, row.delivery, `Postfix: ${postfix.output}`)
      assert.equal(ours.delivery, row.delivery, `Mailscout: ${ours.output}`)
    })
})
