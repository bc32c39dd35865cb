/** One installation for every domain of a real Postfix or Exim, and what it must leave to others. */

import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { root } from '../../../support/responder/mails.ts'
import { byLevel, firstInGate } from '../../../support/thorough.ts'
import { Box, genuineMail } from '../lab/box.ts'
import { useLab } from '../lab/current.ts'

const answered = (address: string, letterTo = 'nobody', testTo = 'nobody') =>
  `${address}: 1 replies, 0 bounces; test to ${testTo}, letter to ${letterTo}`
const leftTo = (address: string, mailbox: string) =>
  `${address}: 0 replies, 0 bounces; test to ${mailbox}, letter to ${mailbox}`

const [many, repliesPerHour] = byLevel({ gate: [2000, 241_020], all: [20_000, 2_401_020] })

const onPostfix = `a foreign address in a list: status 1, 0 changes
a run that fails at its end: status 1, 0 changes, 0 users
if it may not send replies: status 1
installed: status 0
again: status 0, 0 changes
${answered('scout@acme.test')}
${answered('scout@plain.test')}
${answered('scout@filed.test')}
${answered('scout@named.test')}
${answered('scout@caught.test', 'owner')}
${answered('scout@matched.test', 'owner')}
${answered('scout@boxed.test', 'boxed')}
${answered('scout@parked.test')}
${leftTo('scout@real.test', 'real')}
${leftTo('scout@aliased.test', 'owner')}
scout@foreign.test: rejected
other@plain.test: rejected
smtpd runs as postfix
our own letter to scout@foreign.test goes to outside
note   The domains in regexp:/etc/postfix/patterns cannot be listed.
ok     7 of 10 test addresses are delivered to the responder.
note   These 3 would get no reply:
         scout@aliased.test: an alias has this name
         scout@parked.test: leads to another domain, and is answered only if that one is
         scout@real.test: a mailbox has this name
-- later, without the installer
${answered('scout@later.test')}
${answered('scout@filed-later.test')}
${leftTo('scout@named.test', 'named')}
${leftTo('scout@caught.test', 'info')}
${leftTo('scout@acme.test', 'scout')}
-- listed addresses
status 0, warned of copies for: scout@real.test
${answered('scout@real.test', 'real', 'real')}
${answered('probe@plain.test')}
${answered('probe@boxed.test', 'boxed')}
${answered('scout@real.test', 'info real', 'info')}
the archive has it 1 time, the mailbox X-Original-To: scout@real.test
${answered('scout@acme.test', 'scout')}
${answered('scout@aliased.test', 'owner')}
probe@plain.test: rejected
${answered('probe@boxed.test', 'boxed')}
scout@plain.test: rejected
-- a local user, by .forward or through the tables
${answered('kept@acme.test', 'kept', 'kept')}
${answered('probe@acme.test', 'owner')}
-- ${many} from a file
verdicts for one address: 1
status 0: installed for ${many} addresses; "replies_per_hour": ${repliesPerHour}
${answered('scout@many99.test')}
${leftTo('kept@plain.test', 'new')}
with another table: FAULT  Postfix has other lookup table
after a run without options: 0 faults
after a change of the table type: status 0
${answered('scout@many99.test')}
uninstalled: status 0, 0 traces
`

const onExim = `a foreign address in a list: status 1, 0 changes
installed: status 0
again: status 0, 0 changes
${answered('scout@acme.test')}
${answered('scout@plain.test')}
${answered('scout@caught.test', 'owner')}
${leftTo('scout@real.test', 'real')}
${leftTo('scout@both.test', 'real')}
scout@foreign.test: rejected
other@plain.test: rejected
${answered('scout@later.test')}
ok     4 of 6 test addresses are delivered to the responder.
note   These 2 would get no reply:
         scout@both.test: a mailbox has this name
         scout@real.test: a mailbox has this name
the doctor finds 0 faults
${answered('scout@real.test', 'real')}
${answered('probe@plain.test')}
probe@plain.test: rejected
${answered('scout@plain.test')}
uninstalled: status 0, 0 changes
`

const scenarios = [
  ['Postfix', 'hosting-postfix.sh', 'cjs', onPostfix],
  ['Exim, configured in many files', 'hosting-exim.sh', 'true', onExim, 'exim4-daemon-light'],
  ['Postfix, without Node.js', 'hosting-postfix.sh', 'sh', onPostfix],
  ['Exim, configured in one file', 'hosting-exim.sh', 'false', onExim, 'exim4-daemon-light'],
] as const

describe('the responder on a hosting server', { concurrency: 2 }, () => {
  for (const [name, script, variant, expected, ...packages] of firstInGate(1, scenarios))
    test(name, async () => {
      const box = new Box(useLab(), `hosting-${variant}`)
      if (packages.length > 0) await box.download(packages)
      await box.page('postfix', 'scout@acme.test')
      const addresses = expected.match(/^\S+@\S+(?=:)/gm) ?? []
      box.write({
        key: root.x,
        ...Object.fromEntries(addresses.map((to) => [`genuine-${to}`, genuineMail(to)])),
      })
      assert.equal(
        await box.run(script, { words: [variant, String(many)], shared: ['hosting.sh'] }),
        expected,
      )
    })
})

test('the installer reports a service only once Postfix has reached it', async () => {
  const box = new Box(useLab(), 'hosting-service')
  await box.page('postfix', 'scout@acme.test')
  box.write({ key: root.x, 'genuine-scout@acme.test': genuineMail('scout@acme.test') })
  assert.equal(
    await box.run('hosting-service.sh', { words: [], shared: ['hosting.sh'], systemd: true }),
    `denied: status 1, 0 changes, Permission denied
allowed: status 0, checked: postfix delivered a trial message to the responder
${answered('scout@acme.test')}
`,
  )
})
