/** Two forms of own.test, the monitored Postfix. */
import { join } from 'node:path'
import { buildResponder } from '../../../../../scripts/build-responder.ts'
import type { StartMailServer } from './world.ts'

/** A lab's host cannot run install.sh, which writes below /usr/local, so it gets the guide's settings. */
export const labServer: StartMailServer = async (lab) => {
  const own = await lab.addCustomer('own')
  const responder = lab.share(await buildResponder(join(lab.directory, 'mailscout-responder.cjs')))
  own.addUser('scout')
  return {
    async installResponder(anna) {
      await anna.open('What the command does')
      const config = JSON.parse(await anna.copy('/etc/mailscout/responder.json'))
      const text = JSON.stringify({ ...config, state_dir: own.home('scout') })
      const file = own.writeFor('scout', 'responder.json', text, 0o644)
      own.setForward('scout', `"|env MAILSCOUT_RESPONDER_CONFIG=${file} ${lab.userNode} ${responder}"`)
    },
    stop: () => own.stop(),
    start: () => own.start(),
  }
}

export const bootedServer: StartMailServer = async (lab, boot) => {
  const host = lab.network.addHost({ name: 'own' })
  await lab.dns.add({ host, domain: 'own.test', exchanger: 'mail.own.test' })
  const machine = await boot(host)
  machine.updatePackageLists()
  machine.apt('install --no-install-recommends postfix nodejs')
  machine.run('postconf -e myhostname=mail.own.test mydestination=own.test,mail.own.test,localhost')
  machine.run('systemctl restart postfix')
  return {
    async installResponder(anna) {
      // Otherwise it would go on to wait for the next test, and block this process.
      machine.run(`cd; ${(await anna.copy('install')).replace(/ --wait \d+/, '')}`)
    },
    stop: async () => void machine.run('systemctl stop postfix'),
    start: async () => void machine.run('systemctl start postfix'),
  }
}
