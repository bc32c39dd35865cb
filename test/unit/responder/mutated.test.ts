/** Set `MUTATED_MAILS=1000000` for a long run. */
import { expect, test } from 'vitest'
import { findTokens, headerValues, readMessage } from '../../../common/mail/message.ts'
import { parseResponderConfig } from '../../../responder/config.ts'
import { type Decision, decide } from '../../../responder/decide.ts'
import { createDiskMemory } from '../../../responder/memory.ts'
import { runPipe } from '../../../responder/pipe.ts'
import { nowMs, returnAddress, root, target, tid } from '../../support/responder/mails.ts'
import { mutatedMails } from '../../support/responder/mutated-mails.ts'

const count = Number(process.env.MUTATED_MAILS ?? 2000)
const question = {
  delivery: { recipients: [target] },
  receivedAtMs: nowMs,
  answerId: tid,
  config: parseResponderConfig(JSON.stringify({ root_keys: [root.x], return_domains: ['probe.example'] })),
  memory: createDiskMemory(undefined),
  version: 'test',
}

async function* asInput(mail: string) {
  yield Buffer.from(mail, 'latin1')
}

test('a mutated message exits with 0, and is answered only for its authentic token', {
  timeout: count * 20,
}, async ({ annotate }) => {
  const ends: Record<string, number> = {}
  for (const { mail, token } of mutatedMails(1, count)) {
    let decision = { action: 'ignore', reason: 'no_token' } as Decision
    const answer = async (raw: Uint8Array) => {
      decision = decide({ ...question, raw })
    }
    expect(await runPipe({ input: asInput(mail), answer, complain: () => {} }), mail).toBe(0)
    const end = decision.action === 'ignore' ? decision.reason : 'answered'
    ends[end] = (ends[end] ?? 0) + 1
    if (decision.action === 'ignore') continue
    const message = readMessage(decision.mail)
    const recipients = ['to', 'cc', 'bcc'].flatMap((name) => headerValues(message, name))
    expect([decision.to, recipients, findTokens(message)], mail).toEqual([
      returnAddress,
      [returnAddress],
      [token],
    ])
  }
  await annotate(JSON.stringify(ends))
  for (const end of ['answered', 'no_token', 'not_genuine', 'return_domain_not_pinned'])
    expect(ends[end]).toBeGreaterThan(count / 100)
})
