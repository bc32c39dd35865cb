/** SMS Server Tools: a real spool folder, and a fake smsd that runs one step whenever the gateway waits. */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { fileCalls } from '../../../common/host/file-calls.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import type { Acceptance } from '../../../coordinator/channels/http/verdict.ts'
import { createGateways, parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

let spool: string
beforeEach(async () => {
  spool = await mkdtemp(join(tmpdir(), 'mailscout-smsd-'))
  for (const folder of ['outgoing', 'checked', 'failed']) mkdirSync(join(spool, folder))
})
afterEach(() => rmSync(spool, { recursive: true, force: true }))

const filesIn = (folder: string) => readdirSync(join(spool, folder))
const move = (name: string, folder: string) =>
  renameSync(join(spool, 'outgoing', name), join(spool, folder, name))
/** smsd has its own rule for which files it ignores. */
const isForSmsd = (name: string) =>
  !name.endsWith('.LOCK') && !name.startsWith('LOCKED') && !name.startsWith('.')

/** `smsd` is called with each file name that it may pick up, and the ms that the gateway has waited. */
function send(
  smsd: (name: string, waitedMs: number) => void,
  text = 'DOWN',
  folder = join(spool, 'outgoing'),
): Promise<Acceptance> {
  const clock = new FakeRuntime({ wallMs: Date.now() })
  const startMs = clock.monotonicMs()
  const runtime = {
    ...clock,
    randomBytes: systemRuntime.randomBytes,
    setTimer(delayMs: number, callback: () => void) {
      const cancel = clock.setTimer(delayMs, callback)
      setImmediate(() => {
        for (const name of filesIn('outgoing').filter(isForSmsd)) smsd(name, clock.monotonicMs() - startMs)
        clock.advance(delayMs)
      })
      return cancel
    },
  }
  const [gateway] = createGateways(parseGateways(JSON.stringify([{ kind: 'smstools', folder }])), {
    runtime,
    write: () => {},
  })
  if (gateway === undefined) throw new Error('no gateway was made')
  return gateway.send({ to: '+61400000000', text, reference: '0192f28f-5dc0-7d58' })
}

describe('a message for smsd', () => {
  const alphabets: [string, string, BufferEncoding][] = [
    ['DOWN Grün & Söhne: "no answer" {1}', 'ISO', 'latin1'],
    ['Почта не работает. Код K7QX', 'UCS', 'utf16le'],
    ['ΔΕΛΤΑ €5 ¤', 'UCS', 'utf16le'],
    ['邮件中断 📵', 'UCS', 'utf16le'],
  ]
  test.each(alphabets)(
    '%s is a file in the alphabet %s, complete when smsd sees it',
    async (text, alphabet, encoding) => {
      let file = Buffer.alloc(0)
      await send((name) => {
        file = readFileSync(join(spool, 'outgoing', name))
        move(name, 'checked')
      }, text)
      const header = `To: 61400000000\nAlphabet: ${alphabet}\n\n`
      expect(file.subarray(0, header.length).toString('latin1')).toBe(header)
      const body = file.subarray(header.length)
      expect((alphabet === 'UCS' ? Buffer.from(body).swap16() : body).toString(encoding)).toBe(text)
    },
  )

  test('is accepted once smsd has picked it up, and has a new file name each time', async () => {
    const names = new Set<string>()
    for (const waitMs of [0, 9_000]) {
      const { providerId, said } = await send((name, waitedMs) => waitedMs >= waitMs && move(name, 'checked'))
      expect(said).toBe('smsd has picked up the message')
      names.add(String(providerId))
    }
    expect(filesIn('checked').sort()).toEqual([...names].sort())
    expect(names.size).toBe(2)
  })

  test('is withdrawn if smsd is not running, so it is not sent later', async () => {
    await expect(send(() => {})).rejects.toMatchObject({
      code: 'GATEWAY_UNAVAILABLE',
      message: expect.stringMatching(/did not pick up .* within 10 s: is it running\?/),
    })
    expect(filesIn('outgoing')).toEqual([])
  })

  test("is rejected with smsd's reason", async () => {
    const refused = send((name) => {
      const file = join(spool, 'outgoing', name)
      writeFileSync(
        file,
        `Fail_reason: Destination is blacklisted\n${readFileSync(file, 'latin1')}`,
        'latin1',
      )
      move(name, 'failed')
    })
    await expect(refused).rejects.toMatchObject({
      code: 'GATEWAY_REFUSED',
      message: expect.stringContaining('Destination is blacklisted'),
    })
  })

  test('counts only as queued if an earlier message has long been waiting for a modem', async () => {
    const waiting = join(spool, 'checked', 'earlier')
    for (const [waitedS, outcome] of [
      [200, { said: 'smsd has picked up the message' }],
      [
        400,
        {
          code: 'GATEWAY_QUEUED',
          message: expect.stringContaining('has not sent earlier for 6 min: is its modem working?'),
        },
      ],
    ] as const) {
      const sinceS = Date.now() / 1000 - waitedS
      writeFileSync(waiting, 'To: 1\n\nx')
      utimesSync(waiting, sinceS, sinceS)
      expect(await send((name) => move(name, 'checked')).catch((error: unknown) => error)).toMatchObject(
        outcome,
      )
    }
    expect(filesIn('outgoing')).toEqual([])
  })

  test('needs an existing folder', async () => {
    await expect(send(() => {}, 'DOWN', join(spool, 'nowhere'))).rejects.toMatchObject({
      code: 'GATEWAY_UNAVAILABLE',
      message: expect.stringContaining('nowhere: no such file or directory'),
    })
  })
})

test('a spool that has stopped answering makes the gateway unavailable, so that the next one is tried', async () => {
  const mount = Promise.withResolvers<void>()
  onTestFinished(() => mount.resolve())
  await fileCalls.run(join(spool, 'outgoing'), () => mount.promise, { msMax: 0 }).catch(() => {})
  await expect(send(() => {})).rejects.toMatchObject({
    code: 'GATEWAY_UNAVAILABLE',
    message: expect.stringContaining('has not answered'),
  })
})
