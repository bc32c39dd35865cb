/** A process that polls a folder for messages written by other programs, and replies over real SMTP. */
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { parseResponderConfig } from '../../../responder/config.ts'
import { DropFolder } from '../../../responder/files/drop-folder.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { BuiltResponder, type Entry } from '../../support/responder/built-responder.ts'
import { makeTestMail, nowMs, probe, root, target, withoutTokenBlock } from '../../support/responder/mails.ts'
import { acceptingScript, type ScriptServer, scriptServer } from '../../support/servers/smtp-script-server.ts'

const responder = new BuiltResponder()
const folder = responder.at('drop box')
beforeAll(() => responder.build())
afterAll(() => responder.remove())
beforeEach(() => {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder)
})

const write = (name: string, mail: string | Buffer) => writeFileSync(join(folder, name), mail)
const files = () => readdirSync(folder).sort()
const reader = { rootKeysX: [root.x], probeX: probe.x }

describe('the process', () => {
  const start = (server: ScriptServer, ...text: string[]) => {
    responder.configure({ submit: { host: '127.0.0.1', port: server.port } })
    return responder.start(['drop-folder', folder, ...text])
  }
  const answersTo = ({ received }: ScriptServer) =>
    received
      .filter((line) => line.includes('X-Mailscout-Stamp'))
      .map((mail) => readReturnedMail(mail, reader))

  test('answers a message, removes its file, and exits on SIGTERM', async () => {
    await using server = await scriptServer(acceptingScript())
    const { child, ended, told } = start(server)
    await told('looking')
    write('one.eml', makeTestMail())
    expect(await told('answered')).toMatchObject({ file: 'one.eml', time_from: 'file' })
    child.kill('SIGTERM')
    expect(await ended).toEqual({ status: 0, stderr: '' })
    expect([answersTo(server).length, files()]).toEqual([1, []])
  })

  test('killed between replying and removing, replies again with the first timestamp', async () => {
    await using server = await scriptServer(
      acceptingScript({ accept: { expect: /^/, stall: true } }),
      acceptingScript(),
    )
    write('one.eml', makeTestMail())
    // A file time this old is ignored, so the message gets a new timestamp each time it is read.
    utimesSync(join(folder, 'one.eml'), 0, 0)
    const first = start(server)
    await server.stalled
    first.child.kill('SIGKILL')
    await first.ended
    expect(files()).toEqual(['one.eml'])
    const second = responder.start(['drop-folder', folder])
    expect(await second.told('answered')).toMatchObject({ repeated: true, time_from: 'reading' })
    second.child.kill('SIGTERM')
    await second.ended
    const [before, after] = answersTo(server)
    if (before?.kind !== 'returned' || after?.kind !== 'returned')
      throw new Error('two answers were expected')
    expect(after.firstStampMs).toBe(before.stampMs)
  })

  test('a missing folder is polled until it exists', async () => {
    rmSync(folder, { recursive: true })
    await using server = await scriptServer(acceptingScript())
    const { child, ended, told } = start(server)
    expect(await told('the folder cannot be read')).toMatchObject({ error: expect.stringMatching(/ENOENT/) })
    mkdirSync(folder)
    await told('the folder can be read again')
    child.kill('SIGTERM')
    expect((await ended).status).toBe(0)
  })

  test.each<[string[]]>([[[]], [['a', 'b']], [['a', '--utc-offset', 'soon']], [['--what']]])(
    'drop-folder %j gives the usage and status 64',
    async (text) => {
      const { status, stderr } = await responder.start(['drop-folder', ...text]).ended
      expect([status, stderr]).toEqual([64, expect.stringContaining('drop-folder FOLDER')])
    },
  )
})

describe('with a fake clock', () => {
  let runtime: FakeRuntime
  let journal: Entry[]
  let sent: string[]
  let isAway: boolean
  beforeEach(() => {
    runtime = new FakeRuntime({ wallMs: nowMs })
    journal = []
    sent = []
    isAway = false
  })

  function open(utcOffset?: string): DropFolder {
    const config = { root_keys: [root.x], return_domains: ['probe.example'], addresses: [target] }
    return new DropFolder({
      folder,
      utcOffset,
      config: parseResponderConfig(JSON.stringify(config)),
      memory: { firstStamp: (_, stampMs) => stampMs, countAnswer: () => 1 },
      submit: async ({ mail }) => {
        if (isAway) throw new Error('nobody there')
        sent.push(mail)
      },
      submitMsMax: 1000,
      journal: (entry) => void journal.push(entry),
      runtime,
    })
  }
  const stamps = () =>
    sent.map((mail) => {
      const inbound = readReturnedMail(mail, reader)
      return inbound.kind === 'returned' ? new Date(inbound.stampMs).toISOString() : inbound.kind
    })

  test('a message that is still being written is left alone', async () => {
    const dropFolder = open()
    const mail = makeTestMail()
    // The signed header is present, but the end is missing.
    const half = mail.indexOf('-----END')
    write('slow.eml', mail.slice(0, half))
    for (let looks = 0; looks < 5; looks++) {
      await dropFolder.poll()
      runtime.advance(1000)
    }
    expect([sent, files()]).toEqual([[], ['slow.eml']])
    appendFileSync(join(folder, 'slow.eml'), mail.slice(half))
    await dropFolder.poll()
    expect([sent.length, files()]).toEqual([1, []])
  })

  test('a file with a temporary name is left for its writer to rename', async () => {
    const dropFolder = open()
    write('one.tmp', makeTestMail())
    await dropFolder.poll()
    expect(files()).toEqual(['one.tmp'])
    renameSync(join(folder, 'one.tmp'), join(folder, 'one.eml'))
    await dropFolder.poll()
    expect([sent.length, files()]).toEqual([1, []])
  })

  test.each<[string, (mail: string) => string | Buffer]>([
    ['with CRLF', (mail) => mail],
    ['with LF', (mail) => mail.replaceAll('\r', '')],
    ['in UTF-16', (mail) => Buffer.from(`\ufeff${mail}`, 'utf16le')],
    ['with a byte-order mark', (mail) => `\ufeff${mail}`],
    ['with only its header left', (mail) => withoutTokenBlock(mail)],
  ])('a message %s is answered', async (_, change) => {
    const dropFolder = open()
    write('one.eml', change(makeTestMail()))
    await dropFolder.poll()
    runtime.advance(10_000)
    await dropFolder.poll()
    expect([sent.length, files()]).toEqual([1, []])
  })

  test('unrelated messages are set aside, and none is lost', async () => {
    const dropFolder = open()
    for (const text of ['first', 'second']) {
      write('letter.eml', `Subject: hello\n\n${text}\n`)
      await dropFolder.poll()
      runtime.advance(10_000)
      await dropFolder.poll()
    }
    const aside = join(folder, 'not-answered')
    const kept = readdirSync(aside).map((name) => readFileSync(join(aside, name), 'utf8').slice(16))
    expect([files(), kept.sort()]).toEqual([['not-answered'], ['first\n', 'second\n']])
    expect(journal).toMatchObject([
      { msg: 'ignored', reason: 'no_token', file: 'letter.eml' },
      { msg: 'ignored' },
    ])
  })

  test('a reply that cannot be sent is retried with backoff for a day', async () => {
    const dropFolder = open()
    isAway = true
    write('one.eml', makeTestMail())
    const tries = async (seconds: number) => {
      const before = journal.length
      for (let second = 0; second < seconds; second++) {
        await dropFolder.poll()
        runtime.advance(1000)
      }
      return journal.length - before
    }
    expect([await tries(60), await tries(600), files()]).toEqual([6, 4, ['one.eml']])
    isAway = false
    runtime.advance(300_000)
    await dropFolder.poll()
    expect([sent.length, files()]).toEqual([1, []])

    isAway = true
    write('two.eml', makeTestMail())
    await dropFolder.poll()
    runtime.advance(25 * 3_600_000)
    await dropFolder.poll()
    expect(existsSync(join(folder, 'not-answered/two.eml'))).toBe(true)
  })

  const arrived = 'X-Mailscout-Arrived: 2026-11-23T16:33:47.12'
  test.each<[string, string, string | undefined, string, Entry]>([
    [
      'by the mail server, with its offset',
      `${arrived}+01:00`,
      '+05:00',
      '2026-11-23T15:33:47.120Z',
      { time_from: 'mail server', utc_offset: '+01:00', utc_offset_from: 'mail server' },
    ],
    [
      'by the mail server, with the offset of the option',
      `${arrived} (local time: …)`,
      '+01:00',
      '2026-11-23T15:33:47.120Z',
      { time_from: 'mail server', utc_offset: '+01:00', utc_offset_from: 'option' },
    ],
    [
      'by the file where nobody knows the offset',
      `${arrived} (local time: …)`,
      undefined,
      '2026-11-23T15:33:45.000Z',
      { time_from: 'file', utc_offset: null },
    ],
    [
      'by the file where the time cannot be true',
      'X-Mailscout-Arrived: 2001-01-01T00:00:00+00:00',
      undefined,
      '2026-11-23T15:33:45.000Z',
      { time_from: 'file' },
    ],
  ])('a message is timestamped %s, and the journal says so', async (_, header, utcOffset, stamp, told) => {
    const dropFolder = open(utcOffset)
    write('one.eml', `${header}\r\n${makeTestMail()}`)
    const fileTime = new Date('2026-11-23T15:33:45Z')
    utimesSync(join(folder, 'one.eml'), fileTime, fileTime)
    await dropFolder.poll()
    expect(stamps()).toEqual([stamp])
    expect(journal).toMatchObject([{ msg: 'answered', ...told }])
  })
})
