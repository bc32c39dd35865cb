import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Machine, suites } from '../machine.ts'
import {
  installResponder,
  prepareMailServer,
  roundTrip,
  sendTest,
  takeReplies,
  withReporter,
} from '../mail-server.ts'

const byForward = 'scout@acme.test'
const byTransport = 'listed@acme.test'
const addresses = [byForward, byTransport]

export default () =>
  test('a responder that nobody touches answers each test once across the upgrade to Debian 13', async (t) => {
    const machine = await Machine.start(t, 12, 'responder-upgrade')
    prepareMailServer(machine)
    const said =
      installResponder(machine, `--address ${byForward}`) +
      installResponder(machine, `--address ${byTransport} --drop-tests ${withReporter}`)
    assert.doesNotMatch(said, /sh version|warning/)
    for (const address of addresses) await roundTrip(machine, address)

    // These wait in the queue during the upgrade.
    machine.run('postconf -e smtpd_client_restrictions=check_client_access,static:HOLD; postfix reload')
    for (const address of addresses) await sendTest(machine, address)
    machine.run(`postconf -X smtpd_client_restrictions
      sed -i s/${suites[12]}/${suites[13]}/ /etc/apt/sources.list`)
    machine.updatePackageLists()
    machine.apt('full-upgrade --no-install-recommends -o Dpkg::Options::=--force-confold')
    await machine.reboot()
    assert.match(machine.run('cat /etc/debian_version'), /^13\./)

    machine.run('postsuper -H ALL; postqueue -f')
    await takeReplies(machine, addresses.length)
    for (const address of addresses) await roundTrip(machine, address)
  })
