import { generateKeyPairSync } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { dkimVerify } from 'mailauth/lib/dkim/verify.js'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { mailauthResolver } from '../../../common/dns/mailauth-resolver.ts'
import { readMessage } from '../../../common/mail/message.ts'
import { instantNow } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { writePrivateFile } from '../../../common/wire/keys.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { testMessage } from '../../../probe/runner/test-message.ts'
import { jobOrder, type MailOrder } from '../../../probe/runner/test-order.ts'
import { sendingAddresses } from '../../../probe/sending/addresses.ts'
import { createSigner } from '../../../probe/sending/dkim-signer.ts'
import { lookPublishedMs, lookUnpublishedMs, OwnSending } from '../../../probe/sending/sending.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { Installation } from '../../support/probe/installation.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import {
  enrolledIdentity,
  recordingLogger,
  returnAddress,
  temporaryDirectory,
} from '../../support/probe/probe-parts.ts'
import { type DnsTable, tableDns } from '../../support/servers/table-dns.ts'

const directory = temporaryDirectory()
afterAll(directory.remove)
const runtime = new FakeRuntime()
const identity = enrolledIdentity(new Installation(), directory.path, runtime.wallMs())
const order = jobOrder(uuidOf(3), { id: uuidOf(4), cause: 'test_now', plan: testPlan() }) as MailOrder
const message = Buffer.from(testMessage(identity, order, instantNow(runtime)))

async function start(settings: Record<string, string> = {}, table: DnsTable = {}) {
  const config = readProbeConfig({
    MAILSCOUT_COORDINATORS: 'wss://mailscout.example',
    MAILSCOUT_RETURN_ADDRESS: returnAddress,
    MAILSCOUT_INBOX: 'smtp://127.0.0.1:25',
    DATA_DIR: directory.path,
    ...settings,
  })
  const { logger, lines } = recordingLogger()
  const sending = new OwnSending({ runtime, config, logger, dns: tableDns(table) })
  onTestFinished(() => sending.stop())
  await sending.start()
  const { name = '', value = '' } = sending.report().dkim ?? {}
  return { sending, table, lines, name, value }
}

describe('DKIM for test messages', () => {
  it('has one private key, and a selector derived from it', async () => {
    const { name, value } = await start()
    expect(name).toMatch(/^mailscout-[0-9a-f]{8}\._domainkey\.eu\.probe\.example$/)
    expect(statSync(join(directory.path, 'keys/dkim.pem')).mode & 0o777).toBe(0o600)
    expect(await start()).toMatchObject({ name, value })
  })

  it('signs every header once the record is published, and stops only when DNS says that it is gone', async () => {
    const { sending, table, name, value } = await start()
    const signsWith = async (entry: DnsTable[string], afterMs: number) => {
      table[name] = entry
      await runtime.advanceAsync(afterMs)
      expect((await sending.sign(message)) !== message).toBe(sending.report().dkim?.signing)
      return sending.report().dkim?.signing
    }
    for (const TXT of [[value.slice(0, 255)], [value, value], [value.replace('rsa', 'ed25519')], ['v=DKIM1']])
      expect(await signsWith({ TXT }, lookUnpublishedMs)).toBe(false)
    expect(await signsWith({ TXT: [value.replace('k=rsa; p=MII', 'p=MII ')] }, lookUnpublishedMs)).toBe(true)

    const signed = await sending.sign(message)
    const { results } = await dkimVerify(signed, {
      strict: true,
      resolver: mailauthResolver(tableDns(table)),
    })
    expect(results).toMatchObject([
      { modulusLength: 2048, status: { result: 'pass', aligned: 'eu.probe.example' } },
    ])
    expect(results[0]?.signingHeaders?.headers).toHaveLength(readMessage(message).headers.length)
    expect(signed.subarray(-message.length)).toEqual(message)

    expect(await signsWith('servfail', lookPublishedMs)).toBe(true)
    expect(await signsWith(undefined, lookPublishedMs)).toBe(false)
  })

  it('leaves a damaged key alone, and sends unsigned', async () => {
    const other = temporaryDirectory()
    onTestFinished(other.remove)
    writePrivateFile(join(other.path, 'keys/dkim.pem'), 'damaged')
    const { sending, lines } = await start({ DATA_DIR: other.path })
    expect([sending.report().dkim, await sending.sign(message)]).toEqual([null, message])
    expect(lines[0]?.msg).toMatch(/cannot be signed.*dkim\.pem is damaged\. Run "mv /)
    expect(readFileSync(join(other.path, 'keys/dkim.pem'), 'utf8')).toBe('damaged')
  })

  it('detects when nodemailer silently does not sign', async () => {
    const { privateKey } = generateKeyPairSync('ed25519')
    const key = { privateKey, domain: 'eu.probe.example', selector: 's', record: { name: '', value: '' } }
    await expect(createSigner(key)).rejects.toThrow()
  })

  it('is left to a relay, like the addresses', async () => {
    const { sending } = await start({ MAILSCOUT_RELAY: 'smtps://user:password@relay.example' })
    expect(sending.report()).toEqual({ addresses: [], dkim: null })
  })
})

describe('the sending addresses', () => {
  const policy = createAddressPolicy(['10.77.0.0/16', '127.0.0.0/8'])
  it.for<[string, string[], string[], string[]]>([
    ['a public interface', ['127.0.0.1', 'fe80::1', '11.0.0.1'], ['11.0.0.2'], ['11.0.0.1']],
    ['NAT', ['172.17.0.2'], ['11.0.0.2'], ['11.0.0.2']],
    ['NAT for IPv4 only', ['2a00::1', '172.17.0.2'], ['11.0.0.2', '2a00::2'], ['11.0.0.2', '2a00::1']],
    ['an allowed network', ['10.77.0.5', '10.78.0.5'], ['10.77.0.5'], ['10.77.0.5']],
  ])('with %s', ([, ofInterfaces, ofDomain, expected]) => {
    expect(sendingAddresses(ofInterfaces, ofDomain, policy)).toEqual(expected)
  })

  it('leave out those of the return domain if its mail goes to a mailbox elsewhere', async () => {
    const table = { 'eu.probe.example': { A: ['10.77.0.5'] } }
    const addressesWith = async (MAILSCOUT_INBOX: string) =>
      (await start({ MAILSCOUT_INBOX, MAILSCOUT_ALLOW_TARGETS: '10.77.0.5' }, table)).sending.report()
        .addresses
    expect(await addressesWith('imaps://u:p@mail.example')).not.toContain('10.77.0.5')
  })
})
