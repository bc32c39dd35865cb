/** Which accounts are reported as sending far more than usual, and for how long. */
import { expect, test } from 'vitest'
import { CountingReporter, dayS, hourS } from '../../../support/responder/counting-reporter.ts'
import { systems } from '../../../support/responder/mail-log.ts'

/** Its log began ten days ago. */
function established() {
  const server = new CountingReporter('postfix')
  server.log.send()
  server.log.nowS += 10 * dayS
  return server
}

function keepSending({ log }: CountingReporter, days: number, everyS: number, recipients = 900): void {
  for (const end = log.nowS + days * dayS; log.nowS < end; log.nowS += everyS)
    log.remove(log.arrive({ login: 'zelda', recipients }))
}

test.each(systems)('%s: retries and mail from a content filter are not counted again', async (system) => {
  const server = new CountingReporter(system)
  const { log } = server
  const pipe = 'scan unix - n n - - pipe user=spamd argv=/usr/bin/spamc'
  server.tool('postconf', `case $* in *-M) echo ${pipe} ;; *relayhost*) echo content_filter = scan: ;; esac`)
  server.tool('id', 'echo 120')
  const queue_id = log.arrive({ uid: 33, recipients: 500 })
  for (const _ of ['first attempt', 'retry']) {
    log.postfix('qmgr', `${queue_id}: from=<zelda@acme.example>, size=9, nrcpt=500 (queue active)`)
    for (let at = 0; at < 500; at++) {
      log.attempt(queue_id, { to: `zelda${at}@x.example`, reply: '451 Later' })
      log.exim(`1vAbCe-${at}-00 <= zelda@acme.example U=mail P=spam-scanned S=900`)
    }
    log.arrive({ uid: 120, recipients: 500 })
    log.arrive({ client: '127.0.0.1', recipients: 500 })
    expect((await server.count()).surges).toMatchObject([{ by: 'local_user', queue_id, recipients: 500 }])
  }
})

test('daily bursts are one surge, which does not become usual', async () => {
  const server = established()
  keepSending(server, 17, dayS)
  expect((await server.count()).surges).toMatchObject([{ since_s: 17 * dayS, usual_recipients: 0 }])
  server.log.nowS += 10 * dayS
  keepSending(server, 1, dayS)
  expect((await server.count()).surges).toMatchObject([{ since_s: dayS, usual_recipients: 0 }])
})

test('an account cannot raise its limit by starting slowly', async () => {
  const server = established()
  for (const recipients of [100, 400, 900]) keepSending(server, 0.5, hourS, recipients)
  expect((await server.count()).surges).toHaveLength(1)
})

test('a monthly newsletter is usual the second time, but ten times as much is not', async () => {
  const server = established()
  keepSending(server, 31, 31 * dayS)
  keepSending(server, 1, dayS)
  expect((await server.count()).surges).toEqual([])
  keepSending(server, 1, dayS, 9000)
  expect((await server.count()).surges).toMatchObject([{ recipients: 9000, usual_recipients: 900 }])
})

test('an account that was busy from the start is usual after a day', async () => {
  const server = new CountingReporter('postfix')
  keepSending(server, 1.1, 600, 7000)
  expect((await server.count()).surges).toEqual([])
})

test('a new job on each working day is usual after four weeks', async () => {
  const server = established()
  for (let week = 0; week < 5; week++) {
    server.log.nowS += 2 * dayS
    keepSending(server, 5, dayS)
  }
  expect((await server.count()).surges).toEqual([])
})

test('the largest five are listed, and the others counted', async () => {
  const server = established()
  for (let at = 0; at < 8; at++) server.log.arrive({ login: `Zelda ${at}`, recipients: 499 + at })
  const surges = [506, 505, 504, 503, 502].map((recipients) => ({ by: 'login', recipients }))
  expect(await server.count()).toMatchObject({ surges, omitted_surges: 2 })
})

test('odd logins are remembered from run to run', async () => {
  const server = established()
  const logins = ['zelda@state.example', 'ACME\\zelda', `"zelda" o'%s&`, 'zelda é\t*', 'zelda'.repeat(99)]
  for (const surges of [0, logins.length]) {
    for (const login of logins) server.log.arrive({ login, recipients: 250 })
    expect((await server.count()).surges).toHaveLength(surges)
  }
})
