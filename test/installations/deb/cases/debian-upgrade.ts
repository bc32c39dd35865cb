/** "Upgrade Debian" in docs/operation/upgrading.md, from 12 to 13. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  alerted,
  configureOneHost,
  dataDir,
  hasHistory,
  installPostfix,
  monitorPostfix,
  packages,
  switchPostfix,
} from '../installation.ts'
import { Machine, suites } from '../machine.ts'

const dataVersion = `cat ${dataDir}/postgres/data/PG_VERSION`

export default () =>
  test('the history and an open incident outlast the upgrade to Debian 13 and its clean-up', async (t) => {
    const machine = await Machine.start(t, 12, 'debian-upgrade')
    installPostfix(machine)
    configureOneHost(machine)
    machine.apt(`install ${packages.server}`)
    const history = await monitorPostfix(machine)
    machine.run('systemctl disable postfix')
    await switchPostfix(machine, history, 'DOWN')

    machine.run(`mailscout backup /root/before-upgrade.backup
      sed -i s/${suites[12]}/${suites[13]}/ /etc/apt/sources.list`)
    machine.updatePackageLists()
    machine.apt('upgrade --without-new-pkgs -o Dpkg::Options::=--force-confold')
    machine.apt('full-upgrade -o Dpkg::Options::=--force-confold')
    await machine.reboot()
    await hasHistory(machine, history)
    assert.match(machine.run('cat /etc/debian_version'), /^13\./)
    assert.equal(machine.run(dataVersion), '15')

    machine.apt('install postgresql')
    machine.run('systemctl stop mailscout; mailscout upgrade-database; systemctl start mailscout')
    assert.equal(machine.run(dataVersion), '17')
    machine.apt("purge '?obsolete !?name(^mailscout)'")
    machine.fail('test -e /usr/lib/postgresql/15/bin/postgres')
    await hasHistory(machine, history)

    // The release notes' own command, without that exception.
    assert.match(machine.apt("purge '?obsolete'"), /Keeping/)
    machine.apt(`install ${packages.server}`)
    await hasHistory(machine, history)
    await switchPostfix(machine, history, 'UP')
    await alerted(machine, 'DOWN')
  })
