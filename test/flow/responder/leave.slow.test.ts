/** install.sh --leave on a server that several customers share, with the command that the dashboard shows. */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import { leftoversOf } from '../../../coordinator/core/access/leftovers.ts'
import { withIncludes } from '../../../scripts/includes.ts'
import { checkOutRelease } from '../../support/released.ts'
import {
  bundle,
  command,
  configFile,
  everything,
  folder,
  forwardFile,
  read,
  run,
  script,
  scriptPath,
  server,
  settings,
  tool,
  useFakeServer,
  write,
} from '../../support/responder/fake-server.ts'
import { target } from '../../support/responder/mails.ts'

const token = 'the-token-of-this-reporter'
const fingerprint = createHash('sha256').update(token).digest('hex').slice(0, 16)
const neighbor = 'other@customer.example'
const hasReporter = () => existsSync(join(server, 'etc/mailscout/reporter.conf'))

useFakeServer()
beforeEach(() => {
  mkdirSync(join(server, 'etc/cron.d'))
  for (const name of ['postqueue', 'journalctl']) tool(name, '')
  tool('curl', 'cat >/dev/null; echo @result 204 127.0.0.1')
  write('etc/passwd', 'mailscout-reporter:x:999:999::/nonexistent:/usr/sbin/nologin\n')
  write(configFile, JSON.stringify({ ...JSON.parse(read(configFile)), addresses: [target] }))
})

function installWith(installer: string) {
  const reporter = ['--reporter', `https://127.0.0.1/v1/server-reports#${token}`]
  for (const more of [settings, ['--address', neighbor, ...reporter]]) {
    const done = run('/bin/sh', [installer, '--program', bundle, ...more], '', { MAILSCOUT_PREFIX: server })
    expect(done).toMatchObject({ status: 0, stderr: '' })
  }
}

function leave(addresses: string[], fingerprints: string[] = []): string {
  const used = addresses.map((address) => ({ kind: 'roundtrip' as const, address, is_shared: false }))
  const pasted = leftoversOf(used, fingerprints, 'sh install.sh').command
  const done = run('/bin/sh', ['-c', `cd ${folder}\n${pasted}`], '', { MAILSCOUT_PREFIX: server })
  expect(done).toMatchObject({ status: 0, stderr: '' })
  return done.stdout
}

function releasedInstaller(): string {
  const path = join(folder, 'released.sh')
  const source = checkOutRelease('0.7', join(folder, 'release'))
  writeFileSync(path, withIncludes(join(source, 'responder/install/main.sh')))
  return path
}

test.for([
  ['this version', () => scriptPath],
  ['version 0.7', releasedInstaller],
] as const)('customers leave one by one what %s has installed', ([, installer]) => {
  installWith(installer())
  const before = everything()
  expect(leave(['scout@elsewhere.example', 'root@refused.example'], ['0'.repeat(16)])).toContain(
    'none of these',
  )
  expect(everything()).toEqual(before)

  leave([neighbor])
  expect(JSON.parse(read(configFile)).addresses).toEqual([target])
  expect(read(forwardFile)).toContain(command)
  expect(hasReporter()).toBe(true)

  expect(leave([target])).toContain('the reporter stays')
  expect([existsSync(command), hasReporter()]).toEqual([false, true])

  leave([], ['0'.repeat(16), fingerprint])
  expect(hasReporter()).toBe(false)
  expect(leave([], [fingerprint])).toContain('no reporter is installed here')
})

test('its own reporter goes, and a responder that answers any address stays as it is', () => {
  installWith(scriptPath)
  write(configFile, JSON.stringify({ ...JSON.parse(read(configFile)), addresses: [] }))
  expect(leave([target, neighbor], [fingerprint])).toContain('others may use it')
  expect(read(forwardFile)).toContain(command)
  expect([existsSync(command), hasReporter()]).toEqual([true, false])
})

test.for([
  [['--leave'], 'needs an address'],
  [['--leave', '--local-part', 'scout'], 'other customers'],
  [['--leave', '--reporter-fingerprint', 'abc'], '16 hexadecimal digits'],
  [['--uninstall', '--reporter-fingerprint', fingerprint], 'needs --leave'],
] as const)('%j is refused', ([options, said]) => {
  expect(script(...options)).toMatchObject({ status: 1, stderr: expect.stringContaining(said) })
})
