/** A mailbox agent assembled as in its process, and sample messages. */
import { onTestFinished } from 'vitest'
import { readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { recipientHash } from '../../../common/mail/token.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { readAccounts } from '../../../responder/agent/accounts.ts'
import { agentOf } from '../../../responder/agent/agent-main.ts'
import { parseResponderConfig } from '../../../responder/config.ts'
import { createDiskMemory } from '../../../responder/memory.ts'
import type { Answer } from '../../../responder/submit.ts'
import { uuidOf } from '../probe/plans.ts'
import { makeKeys, makeTestMail, makeToken, probe, root, split, target } from './mails.ts'

const config = parseResponderConfig(
  JSON.stringify({ root_keys: [root.x], return_domains: ['probe.example'] }),
)

/** `submitted` collects the replies that were not sent through the mailbox itself. */
export function testAgent(settings: object, runtime: Runtime, stateDir?: string) {
  const [account] = readAccounts({ mailboxes: [{ address: target, ...settings }] })
  if (account === undefined) throw new Error('no account')
  const entries: Record<string, unknown>[] = []
  const submitted: Answer[] = []
  const { agent, mailbox } = agentOf(account, {
    stateDir,
    parts: {
      config,
      runtime,
      memory: createDiskMemory(stateDir),
      submit: async (answer) => void submitted.push(answer),
      journal: (entry) => entries.push(entry),
    },
  })
  onTestFinished(() => mailbox.close())
  return { agent, entries, submitted }
}

export const testMailOf = (n: number): string => makeTestMail(makeToken({ tid: uuidOf(n) }))
export const asReturned = (mail: string) => readReturnedMail(mail, { rootKeysX: [root.x], probeX: probe.x })

/** Messages that only resemble test messages. The last one quotes the message of test 1. */
export const lookAlikes: readonly string[] = [
  'Subject: What is a Mailscout test?\r\n\r\nDo you know?\r\n',
  makeTestMail(makeToken({ rootKey: makeKeys() })),
  makeTestMail(makeToken({ rcpt: recipientHash('other@customer.example') })),
  `Subject: Fwd: Mailscout test\r\n\r\nWhat is this?\r\n${split(testMailOf(1)).body.replace(/^/gm, '> ')}\r\n`,
]
export const letters = (count: number): string[] =>
  Array.from({ length: count }, (_, n) => `From: a@b.example\r\nSubject: Letter ${n}\r\n\r\nHello ${n}\r\n`)
