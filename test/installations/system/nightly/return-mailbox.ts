/** A return mailbox that files replies as spam. The case runs alone, because it affects every monitor. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { before, describe, test } from 'node:test'
import { useLab, useMailscout } from '../lab/current.ts'
import type { Mailscout } from '../lab/mailscout.ts'

const lab = useLab()
/** The spam folder is polled every 30 s. */
const settings = { period_s: 20, timeout_s: 90, slow_s: 60 }

describe('the return mailbox of a probe', () => {
  let mailscout: Mailscout
  before(async () => {
    mailscout = await useMailscout()
  })

  test('a reply that it files as spam passes, and the monitor warns until one reaches the inbox', async (t) => {
    const { user } = lab.returnMailbox
    const fileInto = (folder?: string) =>
      lab.returns.setForward(user, folder && `${join(lab.returns.home(user), 'Maildir', folder)}/`)
    t.after(() => fileInto())
    fileInto('.Junk')
    const watched = await mailscout.watch('junked', { settings })
    t.after(() => mailscout.unwatch(watched))
    await watched.awaitUp()
    const { notices, decision } = await watched.until('the warning', 60_000, async () => {
      const monitor = await watched.monitor()
      return monitor.notices.length > 0 && monitor
    })
    assert.deepEqual([notices.map(({ kind }) => kind), decision], [['filed_as_junk'], 'up'])
    const returned = (await watched.results()).find(({ region }) => region === 'ap')
    assert.equal(returned?.detail.filed_as_junk, true)

    fileInto()
    await watched.until('the end of the notice', 60_000, async () => {
      return (await watched.monitor()).notices.length === 0
    })
    assert.deepEqual([await watched.incidents(), watched.sms()], [[], []])
  })
})
