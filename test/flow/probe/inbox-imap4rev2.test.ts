import { expect, it, onTestFinished } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { createImapInbox } from '../../../probe/inbox/imap.ts'
import { imap4rev2Server } from '../../support/servers/imap4rev2-server.ts'

it('an IMAP4rev2-only return mailbox announces messages, and ours is purged by its UID', async () => {
  await using server = await imap4rev2Server()
  const seen: string[] = []
  const inbox = createImapInbox({
    host: '127.0.0.1',
    port: server.port,
    tls: 'none',
    user: 'scout',
    password: 'secret',
    mailbox: 'INBOX',
    onMail: async ({ raw }) => {
      seen.push(raw.toString())
      return raw.includes('ours') ? 'recorded' : 'not_ours'
    },
    runtime: systemRuntime,
    logger: silentLogger,
  })
  onTestFinished(() => inbox.stop())
  const until = async (condition: () => boolean): Promise<void> => {
    while (!condition()) await new Promise((resolve) => setTimeout(resolve, 10))
  }
  server.deliver('Subject: a letter\r\n\r\nto somebody\r\n')
  await inbox.start()
  await until(() => inbox.state().ok)
  server.deliver('Subject: ours\r\n\r\nback\r\n')
  await until(() => inbox.counters().purged === 1)
  expect(seen).toEqual(['Subject: a letter\r\n\r\nto somebody\r\n', 'Subject: ours\r\n\r\nback\r\n'])
  expect(server.uids()).toEqual([1])
  expect(inbox.state()).toMatchObject({ ok: true, detail: 'reading INBOX at 127.0.0.1' })
  expect(server.refused).toEqual([])
})
