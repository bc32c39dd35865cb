/** What was set up with `npm run serve` moves into the service. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { addCheckout } from '../checkout.ts'
import {
  configureOneHost,
  dataDir,
  hasHistory,
  installPostfix,
  monitorPostfix,
  packages,
  request,
  switchPostfix,
  trialSettings,
  whenReady,
} from '../installation.ts'
import { Machine, type Release } from '../machine.ts'

const serve = `${trialSettings.join(' ')} npm run serve`

export default (release: Release) => {
  for (const user of ['anna', 'root'])
    test(`a running trial of ${user} becomes the service, with its history and an open incident`, async (t) => {
      const machine = await Machine.start(t, release, `trial-${user}`)
      installPostfix(machine)
      const as = addCheckout(machine, user)
      machine.run(as(`${serve} >log 2>&1 </dev/null &`))
      const history = await monitorPostfix(machine)
      const rootKey = machine.run(request('me', '.root_key'))
      machine.run('systemctl disable --now postfix')
      await machine.until(request(`monitors/${history.monitor}/test`, '.', {}))
      await machine.until(as('cat log'), /DOWN .*Postfix/)

      assert.match(machine.apt(`install ${packages.server}`), /sudo mailscout setup NAME/)
      configureOneHost(machine)
      assert.match(machine.fail(as('sudo mailscout setup --from .')), /There is no installation in/)
      assert.match(machine.fail(as('sudo bin/mailscout setup')), /Run the installed command/)
      assert.match(machine.run(as('sudo mailscout setup')), /Stopping the trial.*localhost:8080\/#link=/s)
      assert.equal(machine.run(request('me', '.root_key')), rootKey)
      assert.equal(machine.run(`find ${dataDir} -maxdepth 1 -name 'incoming-*'`), '')

      await machine.reboot()
      await whenReady(machine)
      await hasHistory(machine, history)
      await switchPostfix(machine, history, 'UP')
      assert.doesNotMatch(machine.run('journalctl --unit=mailscout --output=cat'), /MAILSCOUT|DOWN/)
      const refusal = user === 'root' ? /Another coordinator/ : /now runs as the service/
      assert.match(machine.fail(as('PORT=8081 npm run serve')), refusal)
      assert.doesNotMatch(machine.run(as('sudo mailscout setup')), /trial/)
      await hasHistory(machine, history)
      if (user === 'root') return

      await t.test('the commands of the checkout lead to the service', () => {
        assert.match(machine.fail(as('npm run sign-in')), /sudo mailscout sign-in/)
      })

      await t.test('a later trial does not replace a service that is in use', async () => {
        machine.run(as(`rm -r ~/.local/share/mailscout; PORT=8081 ${serve} >log 2>&1 </dev/null &`))
        await machine.until(as('cat log'), /Mailscout is running/)
        assert.match(machine.run(as('sudo mailscout setup')), /not taken over, because the service has been/)
        await hasHistory(machine, history)
        assert.match(machine.run('mailscout setup'), /setup --from \/home\/anna/)
      })

      await t.test('a service without a folder takes a trial whose database is behind a link', async () => {
        const trial = '/home/anna/.local/share/mailscout/coordinator'
        machine.run(
          `systemctl stop mailscout; rm -r /var/lib/mailscout; kill $(cut -d ' ' -f 1 ${trial}/postgres/supervisor)`,
        )
        await machine.until(`test ! -e ${trial}/postgres/supervisor`)
        machine.run(as(`mv ${trial}/postgres ~/disk; ln -s ~/disk ${trial}/postgres`))
        for (const from of ['', `--from ${trial}`]) {
          assert.match(machine.run(as(`sudo mailscout setup ${from}`)), /Copying the trial/)
          await whenReady(machine)
        }
      })
    })
}
