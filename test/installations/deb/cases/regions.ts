/** docs/operation/services.md on one machine, with each of its units. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { addSettings, operatorKey, packages, request, whenReady } from '../installation.ts'
import { Machine, type Release } from '../machine.ts'

const phone = '+61491570156'
/** Those of docs/alerts/sms.md, and a simulated modem. */
const smsdSettings = [
  'devices = GSM1',
  'delaytime_mainprocess = 1',
  'failed = /var/spool/sms/failed',
  'checked = /var/spool/sms/checked',
  '[GSM1]',
  'device = @127.0.0.1:10001',
  'incoming = no',
]
const units = 'mailscout-coordinator mailscout-probe mailscout-reference'

export default (release: Release) =>
  test('the units of a larger installation', async (t) => {
    const machine = await Machine.start(t, release, 'regions')

    await t.test("a probe's host needs no PostgreSQL, and gets no dashboard", () => {
      machine.apt(`install ${packages.server} ${packages.probe}`)
      machine.fail('test -e /usr/lib/postgresql')
      assert.equal(machine.fail('systemctl is-active mailscout'), 'inactive')
    })

    machine.apt('install --no-install-recommends postgresql smstools')
    machine.run(`cd /; runuser -u postgres -- psql -c "CREATE USER mailscout CREATEROLE PASSWORD 'secret'"
      runuser -u postgres -- createdb --owner mailscout mailscout
      usermod -aG smsd mailscout`)
    addSettings(machine, 'coordinator.env', [
      'DATABASE_URL=postgres://mailscout:secret@127.0.0.1/mailscout',
      `MAILSCOUT_OPERATOR_KEY=${operatorKey}`,
      `MAILSCOUT_OPERATOR_PHONE=${phone}`,
      'MAILSCOUT_SMS_GATEWAYS=[{"kind":"smstools"}]',
    ])
    machine.run('systemctl enable --now mailscout-coordinator')
    const rootKey = await machine.until(request('me', '.root_key'))
    const token = machine.run(request('probes', '.enrolment_token', { name: 'eu-1', region: 'eu' }))
    addSettings(machine, 'probe.env', [
      'MAILSCOUT_COORDINATORS=ws://127.0.0.1:8080/probe',
      `MAILSCOUT_ENROLMENT_TOKEN=${token}`,
      'MAILSCOUT_NTP=off',
    ])
    const reference = { root_keys: [rootKey], return_domains: ['probe.example'], submit: 'mx' }
    machine.run(`echo '${JSON.stringify(reference)}' >/etc/mailscout/responder.json
      systemctl enable --now mailscout-probe mailscout-reference`)

    await t.test('all three run after a reboot, without a restart', async () => {
      await machine.reboot()
      await whenReady(machine)
      await machine.until('curl -sS --max-time 5 -X NOOP smtp://127.0.0.1:25', /^250/)
      assert.equal(machine.run(`systemctl show -P NRestarts ${units} | sort -u`), '0')
    })

    await t.test('each command finds the settings of its service', async () => {
      assert.match(await machine.until('sudo mailscout doctor probe'), /^note +settings: .*probe\.env/m)
      machine.run('sudo mailscout sign-in; sudo mailscout backup /root/backup; zgrep -q eu-1 </root/backup')
      machine.fail('test -e /var/lib/mailscout/coordinator/postgres')
    })

    await t.test('fail2ban bans a client with the shipped filter and the jail of the guide', async () => {
      const guide = readFileSync(join(import.meta.dirname, '../../../../docs/operation/network.md'), 'utf8')
      machine.apt('install --no-install-recommends fail2ban python3-systemd nftables')
      machine.run(`echo '${/```ini\n([^`]*)```/.exec(guide)?.[1]}' >/etc/fail2ban/jail.d/mailscout.conf
        systemctl restart fail2ban`)
      await machine.until('fail2ban-client status mailscout')
      machine.run(`for _ in $(seq 10); do
          curl -sS -H 'origin: http://127.0.0.1:8080' -H 'x-forwarded-for: 203.0.113.9' \\
            --json '{"key": "wrong"}' http://127.0.0.1:8080/session
        done`)
      await machine.until('fail2ban-client get mailscout banip', /^203\.0\.113\.9$/)
    })

    await t.test('SMS Server Tools sends an SMS from its spool', async () => {
      machine.run(
        'systemd-run --unit=modem /usr/lib/mailscout/node_modules/node-linux-*/bin/node /shared/gsm-modem.ts 10001',
      )
      await machine.until('journalctl --unit=modem', /modem on port/)
      const settings = smsdSettings.join('\n')
      machine.run(`echo '${settings}' >/etc/smsd.conf; systemctl restart smstools`)
      const attempts = machine.run(request('sms-tests', '.attempts', { address: phone }))
      assert.match(attempts, /smsd has picked up the message/)
      await machine.until('journalctl --unit=modem', /sent [0-9A-F]+/)
    })
  })
