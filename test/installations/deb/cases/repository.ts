import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { Machine, type Release, shared } from '../machine.ts'

const makeRepository = join(import.meta.dirname, '../../../../deploy/debian/make-repository')
const passphrase = 'of the signing key'

function generateKey(): string {
  const home = mkdtempSync(join(tmpdir(), 'mailscout-gpg-'))
  const options = ['--homedir', home, '--batch', '--pinentry-mode=loopback', `--passphrase=${passphrase}`]
  const gpg = (...words: string[]) => String(execFileSync('gpg', [...options, ...words], { stdio: 'pipe' }))
  try {
    gpg('--quick-generate-key', 'Test repository', 'ed25519', 'sign', 'never')
    return gpg('--armor', '--export-secret-keys')
  } finally {
    spawnSync('gpgconf', ['--homedir', home, '--kill', 'gpg-agent'])
    rmSync(home, { recursive: true, force: true })
  }
}

/** Makes /shared/repository, signed with a new key. */
function publish(): void {
  const folder = join(shared, 'repository')
  rmSync(folder, { recursive: true, force: true })
  cpSync(join(shared, 'new'), folder, { recursive: true })
  const env = { ...process.env, APT_SIGNING_KEY: generateKey(), APT_SIGNING_PASSPHRASE: passphrase }
  execFileSync(makeRepository, [folder], { env })
}

export default (release: Release) => {
  test('lintian finds no error', () => {
    const files = globSync(join(shared, 'new/*.deb'))
    const { status, stdout } = spawnSync('lintian', ['--fail-on=error', ...files], { encoding: 'utf8' })
    assert.equal(status, 0, stdout)
  })

  test('from the signed repository, 0.4.0 is upgraded and no longer obsolete', async (t) => {
    publish()
    const machine = await Machine.start(t, release, 'repository')
    machine.apt('install ./0.4/mailscout_*.deb')
    assert.match(machine.run("apt list '?obsolete'"), /^mailscout\//m)

    // As in docs/start/install.md.
    machine.run(`url=file:///shared/repository
      curl -fsSL -o /etc/apt/keyrings/mailscout.asc $url/mailscout.asc
      echo "deb [signed-by=/etc/apt/keyrings/mailscout.asc] $url ./" >/etc/apt/sources.list.d/mailscout.list`)
    machine.updatePackageLists()
    machine.apt('install mailscout')
    assert.doesNotMatch(machine.run('mailscout --version'), /^0\.4\./)
    assert.doesNotMatch(machine.run("apt list '?obsolete'"), /^mailscout/m)
    machine.run('dpkg --verify mailscout | diff - /dev/null')

    publish()
    assert.throws(() => machine.updatePackageLists(), /NO_PUBKEY|Missing key/)
  })
}
