/**
 * Builds the packages, and tries them on a minimal Debian that boots with systemd. A CASE is the name of a
 * file in `cases`. Those that choose their own release run only when named.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { version } from '../../../coordinator/helpers/version.ts'
import { buildResponder } from '../../../scripts/build-responder.ts'
import { readCommandLine } from '../../support/command-line.ts'
import { checkOutRelease } from '../../support/released.ts'
import { root as rootKey } from '../../support/responder/mails.ts'
import { genuineMail } from '../system/lab/box.ts'
import { install } from '../system/lab/install.ts'
import { cache, machinePackages, type Release, shared, suites } from './machine.ts'

const checkout = join(import.meta.dirname, '../../..')
const usage = 'Usage: npm run test:all -- deb [--debian 13] [CASE…]'
const { values, positionals } = readCommandLine(usage, {
  options: { debian: { type: 'string', default: '12' } },
  allowPositionals: true,
})
const all = readdirSync(join(import.meta.dirname, 'cases')).map((file) => basename(file, '.ts'))
const withOwnRelease = ['debian-upgrade', 'mail-servers', 'responder-upgrade']
const chosen = positionals.length > 0 ? positionals : all.filter((name) => !withOwnRelease.includes(name))
if (!(values.debian in suites) || chosen.some((name) => !all.includes(name))) {
  console.error(`The releases are ${Object.keys(suites).join(', ')}, and the cases ${all.join(', ')}.`)
  process.exit(2)
}

const sh = (script: string, cwd: string) =>
  execFileSync('sh', ['-ec', script], { cwd, stdio: 'pipe', maxBuffer: 2 ** 26 })

install([
  ['apt-utils', '/usr/bin/apt-ftparchive'],
  ['gnupg', '/usr/bin/gpg-agent'],
  ['lintian', '/usr/bin/lintian'],
  ...machinePackages,
])
sh('npm run deb', checkout)
mkdirSync(shared, { recursive: true })
sh(`rm -rf new; mkdir new; cp "${checkout}"/dist/mailscout*_${version}_*.deb new`, shared)
await buildResponder(join(shared, 'new/mailscout-responder.cjs'))
if (!existsSync(join(shared, '0.3')))
  sh(
    `npm install -g --prefix=prefix "./$(npm pack --silent)"; mv prefix ${shared}/0.3`,
    checkOutRelease('0.3', join(cache, 'source-0.3')),
  )
if (!existsSync(join(shared, '0.4')))
  sh(
    `npm run deb; mkdir packages; mv dist/*.deb packages; mv packages ${shared}/0.4`,
    checkOutRelease('0.4', join(cache, 'source-0.4')),
  )
if (!existsSync(join(shared, '0.6')))
  sh(
    `ln -sfn "${checkout}/node_modules" node_modules; node scripts/build-responder.ts; mv dist ${shared}/0.6`,
    checkOutRelease('0.6', join(cache, 'source-0.6')),
  )
cpSync(join(import.meta.dirname, 'report-receiver.cjs'), join(shared, 'report-receiver.cjs'))
cpSync(join(checkout, 'test/installations/system/lab/inside/gsm-modem.ts'), join(shared, 'gsm-modem.ts'))
writeFileSync(join(shared, 'message'), genuineMail('scout@acme.test'))
writeFileSync(join(shared, 'root-key'), rootKey.x)

const cases: { default: (release: Release) => void }[] = await Promise.all(
  chosen.map((name) => import(`./cases/${name}.ts`)),
)
for (const { default: register } of cases) register(Number(values.debian) as Release)
