/** Responder and reporter on Debian 13, whose systemd units confine what a mail server runs. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { packages } from '../installation.ts'
import { Machine } from '../machine.ts'
import {
  installResponder,
  prepareMailServer,
  reportWith,
  roundTrip,
  sendTest,
  takeReplies,
  trust,
  withReporter,
} from '../mail-server.ts'

const address = 'scout@acme.test'
const checked = /^checked: \w+ delivered a trial message/m
/** The options that lead mail to the responder in each way. */
const ways = { '.forward': '', 'a transport': '--drop-tests', 'the service': '--service' }

export default () =>
  test('on Debian 13, tests are answered and reported', async (t) => {
    const machine = await Machine.start(t, 13, 'mail-servers')
    prepareMailServer(machine)
    t.afterEach(() => machine.run('postsuper -d ALL || true; sh new/install.sh --uninstall'))

    const answers = async (options: string) => {
      const said = installResponder(machine, `--address ${address} ${options} ${withReporter}`)
      await roundTrip(machine, address)
      assert.match(said, checked)
    }

    // Only there does Node.js ask for a memory protection key.
    if (process.arch === 'x64')
      await t.test('once a responder of 0.6, which Postfix kills, is installed again', () => mend(machine))

    for (const [way, options] of Object.entries(ways))
      await t.test(`by Postfix through ${way}`, () => answers(options))

    await t.test('by the service after each of its starts', async () => {
      installResponder(machine, `--address ${address} --service`)
      for (let start = 0; start < 15; start++) {
        machine.run('systemctl restart mailscout-responder-sink')
        await machine.until('runuser -u postfix -- test -w /run/mailscout-responder/lmtp')
      }
    })

    await t.test('by Postfix with the Debian package', async () => {
      machine.apt(`install ${packages.responder}`)
      assert.match(
        machine.run(`mailscout-responder-setup --address ${address} ${trust} ${withReporter}`),
        checked,
      )
      await roundTrip(machine, address)
    })

    installDovecot(machine)
    await t.test('by Sieve of Dovecot 2.4', () => answers('--system sieve'))
    await t.test('by Sieve with our settings for 2.3 left over', () => {
      machine.run(`printf 'plugin {\\n sieve_before = /etc/dovecot/mailscout\\n}\\n' \\
        >/etc/dovecot/conf.d/99-mailscout.conf`)
      machine.fail('doveconf -n')
      return answers('--system sieve')
    })

    installExim(machine)
    for (const [way, options] of Object.entries(ways))
      await t.test(`by Exim through ${way}`, () => answers(options))
  })

async function mend(machine: Machine): Promise<void> {
  installResponder(machine, `--address ${address} ${withReporter}`, '0.6')
  const id = await sendTest(machine, address)
  await reportWith(machine, id, '.incoming.response // "" | contains("node does not run the program")')
  machine.run('grep "status 159" /var/lib/mailscout-responder/pipe.log')

  assert.match(installResponder(machine, `--address ${address}`), /so the sh version answers/)
  machine.run('postqueue -f')
  await takeReplies(machine, 1)
}

function installDovecot(machine: Machine): void {
  machine.apt('install --no-install-recommends dovecot-lmtpd dovecot-sieve')
  assert.match(machine.run('dovecot --version'), /^2\.4\./)
  machine.run(`cat >/etc/dovecot/conf.d/95-postfix.conf <<'END'
protocol lmtp {
  mail_plugins {
    sieve = yes
  }
}
service lmtp {
  unix_listener /var/spool/postfix/private/dovecot {
    user = postfix
  }
}
END
    postconf -e 'mailbox_transport_maps=inline:{scout=lmtp:unix:private/dovecot}'
    systemctl restart dovecot postfix`)
}

function installExim(machine: Machine): void {
  machine.run("echo 'exim4-config exim4/dc_other_hostnames string acme.test' | debconf-set-selections")
  machine.apt('install --no-install-recommends --purge exim4-daemon-light')
  machine.run('systemctl start exim4')
}
