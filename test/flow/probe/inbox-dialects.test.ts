/** Return mailboxes on servers whose SEARCH, STATUS or FETCH cannot be relied on. */
import { onTestFinished, test, vi } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { createImapInbox } from '../../../probe/inbox/imap.ts'
import { patienceMs } from '../../support/patience.ts'
import { imapDialectServer } from '../../support/servers/imap-dialect-server.ts'

const list = '* LIST () "/" INBOX\r\n* LIST (\\Junk) "/" Junk\r\nTAG OK done'

test.each([
  ['refuses to search by UID', 'INBOX', /^UID SEARCH UID/, 'TAG NO not supported'],
  ['finds nothing by SEARCH', 'Junk', /^UID SEARCH/, '* SEARCH\r\nTAG OK done'],
  ['has no UIDNEXT in its STATUS', 'Junk', /^STATUS/, '* STATUS Junk (UIDVALIDITY 7)\r\nTAG OK done'],
  [
    "reports another client's flags",
    'Junk',
    /^FETCH/,
    '* 1 FETCH (UID 1)\r\n* 1 FETCH (FLAGS ())\r\nTAG OK done',
  ],
  ['refuses to give one message', 'INBOX', /^UID FETCH 1\b.*PEEK/, 'TAG NO damaged'],
])('replies are found on a server that %s', async (_, folder, pattern, response) => {
  const { port, deliver } = await imapDialectServer({
    instead: (command) => (pattern.test(command) ? response : /^LIST .*\*/.test(command) ? list : undefined),
  })
  const inbox = createImapInbox({
    host: '127.0.0.1',
    port,
    tls: 'none',
    user: 'scout',
    password: 'secret',
    mailbox: 'INBOX',
    onMail: async ({ raw }) => (raw.includes('ours') ? 'recorded' : 'not_ours'),
    runtime: systemRuntime,
    logger: silentLogger,
    pollMs: 20,
  })
  onTestFinished(() => inbox.stop())
  deliver('Subject: a letter\r\n\r\n', folder)
  await inbox.start()
  for (const count of [1, 2]) {
    deliver('Subject: ours\r\n\r\n', folder)
    await vi.waitUntil(() => inbox.counters().recorded === count, { timeout: patienceMs })
  }
})
