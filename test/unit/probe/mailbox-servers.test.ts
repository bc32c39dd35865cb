import { expect, test } from 'vitest'
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import type { ForwardMailbox } from '../../../common/wire/assignment.ts'
import { mailboxServers } from '../../../probe/forwards/mailbox-servers.ts'

const found = ['mx.hoster.example', '192.0.2.25']

function begin() {
  const dns = { isDown: false, queries: 0 }
  const mailbox = { address: 'forwards@operator.example', host: 'imap.hoster.example' } as ForwardMailbox
  let nowMs = 0
  const resolver = {
    async resolveMx() {
      dns.queries += 1
      if (!dns.isDown) return [{ exchange: 'mx.hoster.example', priority: 10 }]
      nowMs += 20 * secondMs
      throw new Error('timed out')
    },
    resolve4: async () => ['192.0.2.25'],
    resolve6: async () => [],
  }
  const read = mailboxServers({ ...systemRuntime, monotonicMs: () => nowMs }, resolver, () => mailbox)
  async function after(ms: number) {
    nowMs += ms
    return (await read())?.exchangers
  }
  return { dns, mailbox, after }
}

test('a failed look-up is repeated within seconds, but not for every bounce', async () => {
  const { dns, after } = begin()
  dns.isDown = true
  expect(await Promise.all([after(0), after(0)])).toEqual([[], []])
  dns.isDown = false
  expect(await after(secondMs)).toEqual([])
  expect(await after(5 * secondMs)).toEqual(found)
  expect(await after(4 * minuteMs)).toEqual(found)
  expect(dns.queries).toBe(2)
})

test('while DNS fails, a recent answer for the same mailbox serves', async () => {
  const { dns, after } = begin()
  await after(0)
  dns.isDown = true
  expect(await after(6 * minuteMs)).toEqual(found)
  expect(await after(60 * minuteMs)).toEqual([])
})

test('the answer for another mailbox never serves', async () => {
  const { dns, mailbox, after } = begin()
  await after(0)
  dns.isDown = true
  mailbox.address = 'forwards@other.example'
  expect(await after(0)).toEqual([])
})
