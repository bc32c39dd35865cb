/** Filters that fail open and blocklists that reject everybody, from the first sign to the repair. */
import { expect, test } from 'vitest'
import { CountingReporter, dayS, hourS } from '../../../support/responder/counting-reporter.ts'
import { testId } from '../../../support/responder/fake-reporter.ts'
import { systems } from '../../../support/responder/mail-log.ts'

const clients = ['203.0.113.1', '203.0.113.2', '203.0.113.3']
const healthy = { open_filter: null, broken_blocklist: null }

test.each(systems)('%s: both outlast silence and mail that bypasses them, but no repair', async (system) => {
  const server = new CountingReporter(system)
  const { log } = server
  for (const client of clients) {
    log.arrive({ client, filter: 'closed' })
    log.block(client, 'Listed by XBL')
    log.arrive({ client, filter: 'open' })
    log.block(client, 'Error: open resolver', 'zelda67890123456789012345.zen.dq.spamhaus.net')
  }
  log.nowS += 2 * dayS
  for (const client of clients) {
    log.arrive({ client, login: 'zelda' })
    log.arrive({ client, messageId: `${testId(1)}@eu.probe.example` })
    for (const allowed of ['127.0.0.1', '10.0.0.1', '198.51.100.7']) log.arrive({ client: allowed })
    log.arrive({ uid: 0 })
  }
  const lasting = { messages: 3, age_s: 2 * dayS }
  expect(await server.count()).toMatchObject({
    open_filter: {
      ...lasting,
      text: expect.stringMatching(/11332: Connection refused|spamd servers failed/),
    },
    broken_blocklist: { ...lasting, text: 'blocked using zen.dq.spamhaus.net; Error: open resolver' },
  })
  for (const client of ['198.51.100.8', '198.51.100.9']) log.arrive({ client })
  expect(await server.count()).toMatchObject(healthy)
})

test('a milter that gives up on a message now and then does not add up', async () => {
  const server = new CountingReporter('postfix')
  const { log } = server
  for (const id of ['A1', 'A2', 'A3']) {
    log.nowS += 200
    for (let at = 0; at < 20; at++) log.arrive({ client: `198.51.100.${at}` })
    log.postfix('smtpd', `${id}: client=unknown[203.0.113.1]`)
    log.postfix('cleanup', `${id}: message-id=<zelda>`)
    log.postfix('cleanup', "warning: milter inet:localhost:11332: can't read SMFIC_BODYEOB reply")
    log.postfix('qmgr', `${id}: from=<zelda@far.example>, size=9, nrcpt=1 (queue active)`)
  }
  expect((await server.count()).open_filter).toMatchObject({ messages: 1, since_s: 0 })
})

test('postscreen counts only where an error was the reason for the rejection', async () => {
  const server = new CountingReporter('postfix')
  const { log } = server
  for (const client of clients)
    log.postfix('dnsblog', `addr ${client} listed by domain zen.spamhaus.org as 127.255.255.254`)
  log.postfix('dnsblog', `addr ${clients[0]} listed by domain bl.spamcop.net as 127.0.0.2`)
  for (const client of clients.slice(0, 2)) {
    const reply = `550 5.7.1 Service unavailable; client [${client}] blocked using zen.spamhaus.org`
    log.postfix('postscreen', `NOQUEUE: reject: RCPT from [${client}]:4711: ${reply}; from=<zelda@x>`)
  }
  const text = 'blocked using zen.spamhaus.org; answer 127.255.255.254'
  expect((await server.count()).broken_blocklist).toMatchObject({ messages: 1, text })
})

test.each(systems)('%s: a list is dead if it has three large providers and nobody passes', async (system) => {
  const server = new CountingReporter(system)
  const { log } = server
  // As with a probe whose mailbox is at gmail.com.
  server.configure({ return_domains: 'far.example' })
  const names = [
    'mail-1.google.com',
    'x.outbound.protection.outlook.com',
    'sonic.mail.yahoo.com',
    'mout.gmx.net',
  ]
  const block = (name: string) => log.block('203.0.113.1', 'Listed', 'dead.example', name)
  for (const name of names) {
    block(name)
    log.arrive()
  }
  log.nowS += hourS
  for (const name of names) block(name)
  expect((await server.count()).broken_blocklist).toMatchObject({ messages: 2, since_s: 0 })
})

test('a filter that only mail from loopback uses, as behind Amavis, is seen to be repaired', async () => {
  const server = new CountingReporter('postfix')
  const { log } = server
  log.arrive({ client: '127.0.0.1', filter: 'open' })
  log.nowS += hourS
  for (const _ of clients) log.arrive({ client: '127.0.0.1' })
  expect(await server.count()).toMatchObject(healthy)
  for (const client of ['127.0.0.1', ...clients]) log.arrive({ client, filter: 'open' })
  log.nowS += hourS
  for (const _ of clients) log.arrive({ client: '127.0.0.1' })
  expect((await server.count()).open_filter).toMatchObject({ messages: 4 })
})

test.each(systems)('%s: a dropped client counts, but a mere warning does not', async (system) => {
  const server = new CountingReporter(system)
  const { log } = server
  server.setPostfix('postscreen_dnsbl_action = drop')
  const listing = 'is listed at zen.spamhaus.org (127.255.255.254: )'
  for (const client of clients) {
    log.postfix('dnsblog', `addr ${client} listed by domain zen.spamhaus.org as 127.255.255.254`)
    log.exim(`H=(zelda) [${client}] Warning: ${client} ${listing}`)
  }
  log.postfix('postscreen', `DNSBL rank 3 for [${clients[0]}]:4711`)
  log.exim(`H=[${clients[0]}] rejected connection in "connect" ACL: ${clients[0]} ${listing}`)
  const text = 'blocked using zen.spamhaus.org; answer 127.255.255.254'
  expect((await server.count()).broken_blocklist).toMatchObject({ messages: 1, text })
})
