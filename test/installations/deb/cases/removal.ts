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
  whenReady,
} from '../installation.ts'
import { Machine, type Release } from '../machine.ts'

/** Purges at a terminal, where the administrator types `answer`. */
const purgeWith = (answer: string) =>
  `printf '${answer}\\n' | DEBIAN_FRONTEND=teletype script -qec 'dpkg --purge mailscout' /dev/null`

export default (release: Release) =>
  test('upgrading and removing the package', async (t) => {
    const machine = await Machine.start(t, release, 'removal')
    installPostfix(machine)
    configureOneHost(machine)
    machine.apt(`install ${packages.released}`)
    const history = await monitorPostfix(machine)
    await machine.until(`ls ${dataDir}/backups/*.backup`)
    // The upgrade adds a backup of its own.
    const backups = machine.run(`echo ${dataDir}/backups/*.backup`)
    const precious = `cat ${dataDir}/keys/* ${backups} /etc/mailscout/serve.env | sha256sum`
    const before = machine.run(precious)
    const comesBack = async () => {
      assert.equal(machine.run(precious), before)
      machine.apt(`install ${packages.server}`)
      await hasHistory(machine, history)
    }

    await t.test('0.4.0 is upgraded with its history and an open incident, and starts at boot', async () => {
      await switchPostfix(machine, history, 'DOWN')
      await comesBack()
      machine.run(`test -s ${dataDir}/backups/before-upgrade-*.backup`)
      await switchPostfix(machine, history, 'UP')
      await machine.reboot()
      await whenReady(machine)
      await alerted(machine, 'DOWN')
    })

    await t.test('removing it stops the service and keeps the data', async () => {
      machine.apt('remove mailscout')
      assert.equal(machine.fail('systemctl is-active mailscout'), 'inactive')
      await comesBack()
    })

    await t.test('purging obsolete packages keeps the data, and says where', async () => {
      const said = machine.apt("purge '?obsolete'")
      assert.ok(said.includes(`Keeping ${dataDir}`), said)
      assert.ok(said.includes('Keeping /etc/mailscout/serve.env'), said)
      await comesBack()
    })

    await t.test('purging PostgreSQL keeps it too', async () => {
      machine.apt("purge '?name(^postgresql-1)'")
      await comesBack()
    })

    await t.test('at a terminal it asks, and the default is to keep the data', async () => {
      assert.match(machine.run(purgeWith('')), /Delete Mailscout's data/)
      await comesBack()
    })

    await t.test('with consent it deletes the data, and that consent is used only once', async () => {
      machine.run(purgeWith('yes'))
      machine.run('test ! -e /var/lib/mailscout; test ! -e /etc/mailscout')
      machine.apt(`install ${packages.server}`)
      machine.apt('purge mailscout')
      machine.run(`test -s ${dataDir}/keys/root.pem`)
    })
  })
