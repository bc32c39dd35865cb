/** `npm run test:deb`: the packages in dist, on a fresh Debian 12 with systemd and without a network. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { before, test } from 'node:test'
import { version } from '../../coordinator/version.ts'
import { root as rootKey } from '../support/mails.ts'
import { checkOutRelease } from '../support/released.ts'
import { genuineMail } from '../system/lab/box.ts'
import { install } from '../system/lab/install.ts'

const checkout = join(import.meta.dirname, '../..')
/** Kept between runs, because debootstrap and the old version take minutes. */
const cache = '/var/tmp/mailscout-deb'
const [debian, shared] = [join(cache, 'debian'), join(cache, 'shared')]

const sh = (line: string, cwd = shared): string =>
  execFileSync('sh', ['-ec', line], { cwd, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 26 }).trim()

before(() => {
  install([
    ['debootstrap', '/usr/sbin/debootstrap'],
    ['dpkg-dev', '/usr/bin/dpkg-scanpackages'],
  ])
  mkdirSync(join(shared, 'archive/partial'), { recursive: true })
  const mirror = sh("apt-get indextargets --format '$(REPO_URI)' 'Codename: bookworm' | head -n 1")
  if (!existsSync(debian))
    sh(`rm -rf ${debian}.new; debootstrap --variant=minbase --include=systemd,curl,jq bookworm ${debian}.new ${mirror}
      mv ${debian}.new ${debian}`)
  // What apt would download on that system becomes its only source.
  sh(`rm -f *.deb; cp ${checkout}/dist/mailscout*_${version}_*.deb .
    apt-get install -y --download-only --no-install-recommends -o Dir::Cache::archives=${shared}/archive \
      -o Dir::State::status=${debian}/var/lib/dpkg/status ./*.deb postfix
    cd archive; dpkg-scanpackages . >Packages`)
  if (!existsSync(join(shared, 'old')))
    sh(
      `npm install -g --prefix=prefix "./$(npm pack --silent)"; mv prefix ${shared}/old`,
      checkOutRelease('0.3', join(cache, 'source')),
    )
  cpSync(join(import.meta.dirname, 'scenarios'), shared, { recursive: true })
  writeFileSync(join(shared, 'message'), genuineMail('scout@acme.test'))
  writeFileSync(join(shared, 'root-key'), rootKey.x)
})

for (const [script, title] of Object.entries({
  'fresh.sh': 'installed, a monitor alerts; upgrading and removing keep the data, and purging deletes it',
  'from-npm.sh': 'an npm installation of 0.3 moves to the package with its history and an open incident',
  'responder.sh': 'the responder replies without Node, and removing it leaves no broken pipe',
}))
  test(title, () => {
    const log = join(shared, `${script}.log`)
    writeFileSync(log, '')
    spawnSync('sh', [join(checkout, 'test/system/lab/inside/box.sh'), shared, join(shared, script)], {
      env: { ...process.env, BOX_SYSTEMD: 'yes', BOX_ROOT: debian },
      timeout: 600_000,
      killSignal: 'SIGKILL',
    })
    const output = readFileSync(log, 'utf8')
    assert.ok(output.endsWith('\npassed\n'), `${output.slice(-3000)}\nThe whole log is in ${log}`)
  })
