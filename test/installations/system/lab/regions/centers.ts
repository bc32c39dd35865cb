/** Two ways to run `mailscout serve` behind Caddy. */

import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { copyCheckout } from '../../../../support/checkout.ts'
import { type Machine, shared } from '../../../deb/machine.ts'
import type { Lab } from '../lab.ts'
import { installPackage } from '../package.ts'
import { awaitPort } from '../processes.ts'
import { centerName, type StartCenter } from './world.ts'

const link = /\/#link=\w+/

/** That of the manual, with the lab's certificate. */
const caddyfile = (certificate: string, name = centerName) => `${name} {
  tls ${certificate} ${certificate}
  respond /metrics 404
  reverse_proxy 127.0.0.1:8080
}
`

/** The npm package, which other tests have built already. Its "upgrade" keeps the version. */
export const fromNpm: StartCenter = async (lab, at) => {
  const folder = join(lab.directory, 'center')
  await installPackage(folder)
  const env = {
    PATH: `${folder}/prefix/bin:/usr/sbin:/usr/bin:/bin`,
    HOME: folder,
    HOST: '127.0.0.1',
    DATA_DIR: join(folder, 'data'),
    NODE_EXTRA_CA_CERTS: lab.authority.certificateFile,
    // The short intervals would reach the default cap.
    MAILSCOUT_RELAY_PER_HOUR: '10000',
  }
  const config = join(folder, 'Caddyfile')
  writeFileSync(config, caddyfile(lab.authority.issue(centerName)))
  lab.programs.start({ name: 'caddy', at, env, command: ['caddy', 'run', '--config', config] })
  const serve = lab.programs.start({ name: 'coordinator-center', at, env, command: ['mailscout', 'serve'] })
  const [signInLink] = await serve.awaitLog(link)
  await awaitPort(at, 443)
  return { signInLink, async upgrade() {} }
}

export const laterVersion = '99.0.0'

/** Builds the Debian package as `regions/now.deb`, and the same code with a later version as `later.deb`. */
export function buildPackages(lab: Lab, { withLater = true } = {}): void {
  const packages = join(shared, 'regions')
  const later = `sed -i '0,/"version": ".*"/s//"version": "${laterVersion}"/' package.json
    npm run deb; mv dist/mailscout_*.deb ${packages}/later.deb`
  const build = `rm -rf ${packages}; mkdir -p ${packages}
    npm run deb; mv dist/mailscout_*.deb ${packages}/now.deb
    ${withLater ? later : ''}`
  const cwd = copyCheckout(join(lab.directory, 'source'))
  execFileSync('sh', ['-ec', build], { cwd, stdio: 'pipe', maxBuffer: 2 ** 26 })
}

/** Installs the package behind Caddy, which answers to these names. */
export function installCenter(lab: Lab, machine: Machine, names = [centerName]): void {
  machine.updatePackageLists()
  machine.apt('install ./regions/now.deb caddy')
  for (const name of names)
    machine.run(`echo '${readFileSync(lab.authority.issue(name))}' >/etc/caddy/${name}.pem`)
  machine.run(`echo '${names.map((name) => caddyfile(`/etc/caddy/${name}.pem`, name)).join('')}' >/etc/caddy/Caddyfile
    systemctl reload caddy
    echo HOST=127.0.0.1 >>/etc/mailscout/serve.env
    systemctl restart mailscout`)
}

/** The Debian package on a booted host. It is upgraded to the same code with a later version. */
export const fromDebian: StartCenter = async (lab, host, boot) => {
  buildPackages(lab)
  const machine = await boot(host)
  installCenter(lab, machine)
  const untilReady = () => machine.until(`curl -fsS https://${centerName}/readyz`)
  await untilReady()
  return {
    signInLink: link.exec(machine.run('mailscout sign-in'))?.[0] ?? '',
    async upgrade() {
      machine.apt('install ./regions/later.deb')
      await untilReady()
    },
  }
}
