/**
 * The event sink for old Exchange servers: its scripts run under wine with fake SMTP service objects, and the
 * files that it writes are followed through to a reply in a real mailbox.
 */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, afterEach, before, describe, test } from 'node:test'
import { readReturnedMail } from '../../../../common/mail/inbound-mail.ts'
import { recipientHash } from '../../../../common/mail/token.ts'
import {
  downloadPath,
  eventSinkName,
  eventSinkScriptName,
} from '../../../../coordinator/api/monitors/responder-files.ts'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import { makeTestMail, makeToken, probe, root } from '../../../support/responder/mails.ts'
import { useLab } from '../lab/current.ts'
import { relayPorts } from '../lab/postfix.ts'
import { until } from '../lab/until.ts'
import { Wine } from '../lab/wine.ts'

const lab = useLab()
const address = 'scout@customer.test'
const standIn = (name: string) => readFileSync(join(import.meta.dirname, '../lab/inside', name), 'utf8')
const timeZone = 'HKLM\\SYSTEM\\CurrentControlSet\\Control\\TimeZoneInformation'

describe('the event sink', () => {
  let wine: Wine
  let returnAddress: string
  const written = () => readdirSync(wine.path('mails')).map((name) => wine.path(`mails/${name}`))

  before(async () => {
    wine = await Wine.start(join(lab.directory, 'wine'))
    wine.write(`sink/${eventSinkName}`, readFileSync(downloadPath(eventSinkName), 'utf8'))
    returnAddress = lab.returns.addUser('sink')
    const token = makeToken({ rcpt: recipientHash(address), ret: returnAddress })
    wine.write('test.txt', makeTestMail(token, address))
    wine.write('letter.txt', 'Subject: hello\r\n\r\nHello!\r\n')
  })
  after(() => wine.stop())
  afterEach(() => {
    for (const file of written()) rmSync(file)
  })

  /** The script is patched because VBScript cannot fake a collection like that of Event.Manager. */
  const runInstaller = (...text: string[]) => {
    const script = readFileSync(downloadPath(eventSinkScriptName), 'utf8')
      .replace('CreateObject("Event.Manager")', 'New EventManager')
      .replace('For Each binding In bindings', 'For Each binding In bindings.All')
    return wine.script(`sink/${eventSinkScriptName}`, script + standIn('event-manager.vbs'), ...text)
  }
  /** Delivers a message, and returns what the sink does with it. */
  const arrive = async (file: string, recipients = `SMTP:${address};`, ...trouble: string[]) => {
    const sink = readFileSync(wine.path(`sink/${eventSinkName}`), 'utf8').replace(/^<\/?SCRIPT.*$/gm, '')
    const script = sink + standIn('smtp-service.vbs')
    return (await wine.script('arrival.vbs', script, `C:\\${file}`, recipients, ...trouble)).trim()
  }
  const setBias = (data?: readonly [string, string]) => wine.setRegistry(timeZone, 'ActiveTimeBias', data)

  test('is registered only for mail to the test address, replacing an older registration', async () => {
    assert.equal(
      await runInstaller(address.toUpperCase(), 'C:\\mails'),
      `  removed {1}
  Rule: rcpt to=${address}
  ScriptName: C:\\sink\\event-sink.vbs
  saved as Mailscout ${address}, run by CDO.SS_SMTPOnArrivalSink
smtpsvc 1: test messages to ${address} go to C:\\mails
`,
    )
    assert.deepEqual(written(), [])
  })

  const local = / \(local time: ActiveTimeBias is missing or wrong\)$/
  const biases: [string, readonly [string, string] | undefined, RegExp][] = [
    ['an hour east, as the registry holds it', ['REG_DWORD', String(2 ** 32 - 60)], /\d\+01:00$/],
    ['west', ['REG_DWORD', '210'], /\d-03:30$/],
    ['absent', undefined, local],
    ['no number', ['REG_SZ', 'soon'], local],
    ['out of range', ['REG_DWORD', '5000'], local],
  ]
  for (const [what, data, offset] of biases)
    test(`takes a test mail and notes the time; the offset from UTC is ${what}`, async () => {
      await setBias(data)
      assert.equal(await arrive('test.txt'), 'taken')
      const [file = '', ...more] = written()
      assert.match(file, /\.eml$/)
      assert.deepEqual(more, [])
      const [header = '', ...mail] = readFileSync(file, 'latin1').split('\r\n')
      assert.match(header, /^X-Mailscout-Arrived: \d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d\d/)
      assert.match(header, offset)
      assert.equal(mail.join('\r\n'), readFileSync(wine.path('test.txt'), 'latin1'))
    })

  const others: [string, () => Promise<string>][] = [
    ['a letter to the test address', () => arrive('letter.txt')],
    ['a mail to somebody else', () => arrive('test.txt', 'SMTP:boss@customer.test;')],
    ['a mail to others as well', () => arrive('test.txt', `SMTP:${address};SMTP:boss@customer.test;`)],
    ['a mail that cannot be halted', () => arrive('test.txt', `SMTP:${address};`, 'Access denied')],
    [
      'a mail for which there is no folder',
      async () => {
        renameSync(wine.path('mails'), wine.path('away'))
        try {
          return await arrive('test.txt')
        } finally {
          renameSync(wine.path('away'), wine.path('mails'))
        }
      },
    ],
  ]
  for (const [what, letArrive] of others)
    test(`leaves alone ${what}`, async () => assert.equal(await letArrive(), 'delivered'))

  test('leads to a reply with the arrival time, via drop-folder', async (t) => {
    await setBias(['REG_DWORD', String(2 ** 32 - 60)])
    assert.equal(await arrive('test.txt'), 'taken')
    const header = readFileSync(written()[0] ?? '', 'latin1').split('\r\n')[0] ?? ''
    const configPath = join(lab.directory, 'drop-folder.json')
    const config = {
      root_keys: [root.x],
      return_domains: ['probe.test'],
      addresses: [address],
      submit: { host: '127.0.0.1', port: relayPorts.demandsTls },
      state_dir: join(lab.directory, 'drop-folder'),
    }
    writeFileSync(configPath, JSON.stringify(config))
    const program = await buildResponder(join(lab.directory, 'bin/drop-folder.cjs'))
    const dropFolder = lab.programs.start({
      name: 'drop-folder',
      at: lab.customer.host,
      command: [lab.userNode, program, 'drop-folder', wine.path('mails')],
      env: { MAILSCOUT_RESPONDER_CONFIG: configPath },
    })
    t.after(() => dropFolder.stop())
    const [mail] = await until('the answer', () => orUndefined(lab.returns.mails('sink')), {
      withinMs: 20_000,
    })
    const returned = readReturnedMail(mail ?? '', { rootKeysX: [root.x], probeX: probe.x })
    assert.equal(returned.kind, 'returned')
    assert.equal(returned.stampMs, Date.parse(header.replace('X-Mailscout-Arrived: ', '')))
    await until('the folder to be empty', () => written().length === 0, { withinMs: 60_000 })
  })
})

const orUndefined = (mails: string[]) => (mails.length > 0 ? mails : undefined)
