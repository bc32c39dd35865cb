import assert from 'node:assert/strict'
import { test } from 'node:test'
import { installPostfix, packages } from '../installation.ts'
import { Machine, type Release } from '../machine.ts'

export default (release: Release) =>
  test('the responder replies without Node, and removing it leaves its settings but no broken pipe', async (t) => {
    const machine = await Machine.start(t, release, 'responder')
    installPostfix(machine)
    machine.apt(`install ${packages.responder}`)
    machine.fail('command -v node')
    machine.run(`useradd --create-home rt
      mailscout-responder-setup --from https://mailscout.example/responder --sha256 of-another-version \\
        --address scout@acme.test --root-keys "$(cat root-key)" --return-domains acme.test
      grep /usr/share/mailscout-responder/ /usr/local/bin/mailscout-responder
      sendmail -f rt@acme.test scout@acme.test <message`)
    await machine.until('grep -i ^x-mailscout-stamp /var/mail/rt')

    assert.match(machine.apt('purge mailscout-responder'), /Keeping \/etc\/mailscout\/responder\.json/)
    machine.fail('grep -s mailscout ~scout/.forward')
    machine.run('test -s /etc/mailscout/responder.json')

    machine.apt(`install ${packages.responder}`)
    machine.run(
      "echo 'mailscout-responder mailscout-responder/delete-data boolean true' | debconf-set-selections",
    )
    machine.apt('purge mailscout-responder')
    machine.run('test ! -e /etc/mailscout; test ! -e /var/lib/mailscout-responder')
  })
