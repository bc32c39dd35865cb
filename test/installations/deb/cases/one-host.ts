import assert from 'node:assert/strict'
import { test } from 'node:test'
import { environmentLines } from '../../../support/samples/environment-lines.ts'
import {
  addSettings,
  commandsIn,
  configureOneHost,
  dataDir,
  hasHistory,
  installPostfix,
  monitorPostfix,
  operatorKey,
  packages,
  request,
  switchPostfix,
  whenReady,
} from '../installation.ts'
import { Machine, type Release } from '../machine.ts'

const backupItem = '.items[] | select(.id == "backups")'
const databasePid = `head -n 1 ${dataDir}/postgres/data/postmaster.pid`

export default (release: Release) =>
  test('mailscout.service', async (t) => {
    const machine = await Machine.start(t, release, 'one-host')
    installPostfix(machine)
    const installed = machine.apt(`install ${packages.server}`)
    const link = machine.run('sudo mailscout setup')
    const settingsMode = machine.run('stat -c %a:%U /etc/mailscout/serve.env || true')
    configureOneHost(machine)
    machine.run('systemctl restart mailscout')
    const history = await monitorPostfix(machine)

    await t.test('after the installation, one command gives a link, and the settings are private', () => {
      assert.match(installed, /sudo mailscout setup/)
      assert.match(link, /http:\/\/localhost:8080/)
      assert.equal(settingsMode, '600:root')
    })

    await t.test('it alerts, and an open incident outlasts a reboot and a crash', async () => {
      machine.run('systemctl disable postfix')
      await switchPostfix(machine, history, 'DOWN')
      await machine.reboot()
      await whenReady(machine)
      await machine.crash()
      await whenReady(machine)
      machine.run(
        `systemctl stop mailscout; : >${dataDir}/postgres/data/postmaster.pid; systemctl start mailscout`,
      )
      await whenReady(machine)
      await hasHistory(machine, history)
      await switchPostfix(machine, history, 'UP')
    })

    await t.test('the shipped libraries load', () => {
      assert.match(machine.run(`MAILSCOUT_KEY=${operatorKey} mailscout export`), /Postfix/)
      assert.match(machine.fail('mailscout check acme.test'), /SPF record/)
    })

    await t.test(
      'the kernel would kill a worker first, and its death leaves the database running',
      async () => {
        const before = machine.run(databasePid)
        machine.run(request('readiness', '.items'))
        const worker = machine.run("pgrep --newest --full '[m]ax-old-space-size'")
        assert.equal(machine.run(`cat /proc/${worker}/oom_score_adj`), '1000')
        assert.equal(machine.run('systemctl show -P OOMPolicy mailscout'), 'continue')
        machine.run(`kill -KILL ${worker}`)
        await machine.until(request('readiness', '.items'))
        assert.equal(machine.run(databasePid), before)
      },
    )

    await t.test("root's commands use the service's settings, unless others are given", () => {
      machine.run('sudo mailscout backup /root/encrypted')
      assert.equal(machine.run('head -c 21 /root/encrypted'), 'age-encryption.org/v1')
      machine.run('MAILSCOUT_BACKUP_PASSPHRASE= mailscout backup /root/plain && gzip -t </root/plain')
      assert.match(machine.run('sudo mailscout doctor'), /^note +settings: .*serve\.env/m)
      assert.match(machine.run('sudo mailscout doctor probe'), /^ok +probe: is running/m)
    })

    await t.test('they see what a drop-in sets', () => {
      const dropIn = '/etc/systemd/system/mailscout.service.d/url.conf'
      machine.run(`printf '%s\\n' '[Service]' 'Environment="A=b c" PUBLIC_URL=https://drop-in.test' |
        install -D /dev/stdin ${dropIn}; systemctl daemon-reload`)
      const said = machine.run(`sudo mailscout sign-in; rm ${dropIn}; systemctl daemon-reload`)
      assert.match(said, /https:\/\/drop-in\.test/)
    })

    await t.test('systemd reads environment files as the commands do', () => {
      for (const [text, value] of environmentLines) {
        const read = machine.run(`echo ${Buffer.from(text).toString('base64')} | base64 -d >/run/test.env
          systemd-run --quiet --wait --pipe --property=EnvironmentFile=/run/test.env jq -n env.A`)
        assert.equal(JSON.parse(read) ?? undefined, value, text)
      }
    })

    await t.test('other users are told the sudo command', () => {
      machine.run('useradd --create-home admin')
      for (const user of ['admin', 'mailscout'])
        for (const words of ['sign-in', 'doctor', 'backup /tmp/backup']) {
          const said = machine.fail(`sudo -u ${user} mailscout ${words}`)
          assert.ok(said.endsWith(`sudo mailscout ${words}`), said)
        }
    })

    await t.test('a CA that the system trusts is trusted', () => {
      machine.run(`cd /etc/postfix
        openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=mail.acme.test \\
          -addext subjectAltName=DNS:mail.acme.test -keyout key.pem -out cert.pem
        postconf -e smtpd_tls_security_level=may smtpd_tls_cert_file=$PWD/cert.pem smtpd_tls_key_file=$PWD/key.pem
        systemctl restart postfix`)
      const check = 'mailscout check submission://mail.acme.test:25?verify_tls=true'
      const refused = machine.fail(check)
      assert.match(refused, /self-signed/)
      assert.doesNotMatch(refused, /use-system-ca/)
      machine.run(
        'cp /etc/postfix/cert.pem /usr/local/share/ca-certificates/acme.crt; update-ca-certificates',
      )
      machine.run(check)
    })

    for (const folder of ['/srv/backup', '/home/admin/my backups', '/var/tmp/backup'])
      await t.test(`backups in ${folder} fail with the commands that make them work`, async () => {
        addSettings(machine, 'serve.env', [`MAILSCOUT_BACKUP_DIR="${folder}"`])
        machine.run('systemctl restart mailscout')
        await machine.until(request('readiness', `${backupItem} | .status`), /^warning$/)
        const found = machine.fail('sudo mailscout doctor')
        assert.match(found, /^FAULT +Daily backups/m)
        machine.run(commandsIn(found))
        await machine.until(`head -c 21 "${folder}"/mailscout-*.backup`, /^age-encryption/)
        await machine.until('sudo mailscout doctor')
      })

    await t.test('the sandbox still holds, and the service starts without the backup disk', async () => {
      machine.run('rm -r /srv/backup; systemctl restart mailscout')
      await whenReady(machine)
      const inService = 'nsenter --mount --target "$(systemctl show -P MainPID mailscout)"'
      assert.match(machine.fail(`${inService} touch /srv/file`), /Read-only/)
      assert.match(machine.fail(`${inService} cat /home/admin/.profile`), /No such file/)
    })

    await t.test('the data can be copied back by root, and moved to another disk', async () => {
      machine.run(`systemctl stop mailscout; mv ${dataDir} /root/copy; cp -r /root/copy ${dataDir}
        systemctl start mailscout`)
      await hasHistory(machine, history)
      machine.run(`systemctl stop mailscout; cp -r ${dataDir} /srv/data; rm -r ${dataDir}`)
      addSettings(machine, 'serve.env', ['DATA_DIR=/srv/data'])
      machine.run('systemctl start mailscout')
      const log = await machine.until('journalctl -u mailscout -o cat -n 12', /ReadWritePaths=-\/srv\/data/)
      machine.run(commandsIn(log))
      await hasHistory(machine, history)
      assert.match(machine.run('sudo mailscout doctor'), /free in \/srv\/data/)
    })

    await t.test('a damaged database is restored with the command in the log', async () => {
      machine.run(
        'systemctl stop mailscout; : >/srv/data/postgres/data/global/pg_control; systemctl start mailscout',
      )
      const advice = /mv .* && mailscout restore FILE/
      const log = await machine.until('journalctl -u mailscout -o cat -n 30', advice)
      const command = advice.exec(log)?.[0].replace('FILE', '/root/encrypted')
      machine.run(`systemctl stop mailscout; ${command}; systemctl start mailscout`)
      await hasHistory(machine, history)
      await whenReady(machine)
    })
  })
