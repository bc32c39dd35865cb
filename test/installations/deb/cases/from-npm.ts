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
import { Machine, type Release } from '../machine.ts'

export default (release: Release) =>
  test('an npm installation of 0.3 moves to the package with its history and an open incident', async (t) => {
    const machine = await Machine.start(t, release, 'from-npm')
    installPostfix(machine)
    configureOneHost(machine)
    // As the manual of 0.3 installs it.
    machine.run(`cp -a 0.3/. /usr/local/
      useradd --system --home-dir /nonexistent --shell /usr/sbin/nologin mailscout
      cp /usr/local/lib/node_modules/mailscout/deploy/systemd/mailscout.service /etc/systemd/system/
      systemctl enable --now mailscout`)
    const history = await monitorPostfix(machine)
    await switchPostfix(machine, history, 'DOWN')

    // "Move from npm" in docs/operation/upgrading.md. This system has no npm to uninstall with.
    machine.run(`systemctl disable --now mailscout
      mailscout backup /root/mailscout.backup
      rm -r /usr/local/bin/mailscout /usr/local/lib/node_modules/mailscout
      rm /etc/systemd/system/mailscout.service`)
    machine.apt(`install ${packages.server}`)
    const said = machine.run(`systemctl stop mailscout
      mailscout restore /root/mailscout.backup
      systemctl start mailscout`)

    assert.doesNotMatch(said, /^\{/m)
    machine.run(`test -d ${dataDir}/postgres/data.18; systemctl is-enabled mailscout`)
    await hasHistory(machine, history)
    await switchPostfix(machine, history, 'UP')
    await alerted(machine, 'DOWN')
  })
