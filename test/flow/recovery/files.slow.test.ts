/** The coordinator's keys and a probe's files after a power cut. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { secretKeysFrom } from '../../../coordinator/settings/keys/secret-keys.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { freePort } from '../../../demo/free-port.ts'
import { startProbe } from '../../../probe/app.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { loadDkimKey } from '../../../probe/sending/dkim-key.ts'
import { allDamages, commandIn, damages, openFolder, whileThere } from '../../support/damage.ts'
import { Installation } from '../../support/probe/installation.ts'
import { enrolledIdentity, recordingLogger, returnAddress } from '../../support/probe/probe-parts.ts'

function newFolder(): string {
  const folder = openFolder()
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

describe("the coordinator's keys", () => {
  function load(dataDir: string) {
    secretKeysFrom({ dataDir, secretKeys: null, secretKeyFile: null }, runtime)()
    return loadCoordinatorKeys(dataDir, runtime)
  }

  const names = ['root.pem', 'coordinator.pem', 'secrets.key', 'root.pub', 'coordinator.crt']
  test.each(names.flatMap((name) => whileThere.map((damage) => [name, damage] as const)))(
    'a %s that is %s is not replaced',
    async (name, damage) => {
      const dataDir = newFolder()
      const keys = load(dataDir)
      if (name === 'root.pub' || name === 'coordinator.crt') {
        writeFileSync(join(dataDir, 'keys/root.pub'), keys.rootX)
        writeFileSync(join(dataDir, 'keys/coordinator.crt'), await keys.certificate())
        load(dataDir)
      }
      const path = join(dataDir, 'keys', name)
      damages[damage](path)
      const damaged = readFileSync(path)
      expect(() => load(dataDir)).toThrow('mailscout restore FILE')
      expect(readFileSync(path)).toEqual(damaged)
    },
  )

  test('a missing coordinator.pem is reported at each start, until it is back or the note is gone', () => {
    const dataDir = newFolder()
    expect(load(dataDir).lost).toBeNull()
    const path = join(dataDir, 'keys/coordinator.pem')
    const original = readFileSync(path)
    rmSync(path)
    load(dataDir)
    expect(load(dataDir).lost?.advice).toContain('mailscout restore FILE')
    writeFileSync(path, original)
    expect(load(dataDir).lost).toBeNull()

    rmSync(path)
    rmSync(/delete '(.+)' and restart/.exec(load(dataDir).lost?.advice ?? '')?.[1] ?? '')
    expect(load(dataDir).lost).toBeNull()
  })

  test('after a copy that lost their modes, one command closes them all', async () => {
    const dataDir = newFolder()
    load(dataDir)
    execFileSync('chmod', ['-R', 'a+rX', dataDir])
    const message = await Promise.try(load, dataDir).then(String, (error: Error) => error.message)
    execFileSync('sh', ['-c', commandIn(message)])
    load(dataDir)
  })
})

describe('a probe', () => {
  /** Starts and stops it, and returns what it logged. */
  async function run(DATA_DIR: string): Promise<string> {
    const config = readProbeConfig({
      DATA_DIR,
      MAILSCOUT_COORDINATORS: 'ws://127.0.0.1:1/probe',
      MAILSCOUT_RETURN_ADDRESS: returnAddress,
      MAILSCOUT_INBOX: `smtp://127.0.0.1:${await freePort()}`,
      MAILSCOUT_DNS: '127.0.0.1:1',
      MAILSCOUT_NTP: 'off',
    })
    const { logger, lines } = recordingLogger()
    await (await startProbe({ config, runtime, logger, signal: new AbortController().signal })).stop()
    return lines.map(({ msg }) => msg).join('\n')
  }

  function enrolled(): string {
    const dataDir = newFolder()
    enrolledIdentity(new Installation(), dataDir, runtime.wallMs())
    return dataDir
  }

  test.each(allDamages)('starts if its lock and its database are %s', async (damage) => {
    const dataDir = enrolled()
    await run(dataDir)
    for (const name of ['probe.lock', 'probe.sqlite']) damages[damage](join(dataDir, name))
    const log = await run(dataDir)
    const isKept = damage === 'truncated' || damage === 'zeroed'
    expect(existsSync(join(dataDir, 'probe.sqlite.damaged'))).toBe(isKept)
    expect(log.includes('probe.sqlite.damaged')).toBe(isKept)
  })

  test.each([
    ['probe.sqlite', 'unsent results are lost'],
    ['keys/dkim.pem', 'publish the new DKIM record'],
  ])('starts without its %s, and says so once', async (name, advice) => {
    const dataDir = enrolled()
    await loadDkimKey(dataDir, 'probe.example')
    expect(await run(dataDir)).not.toContain('is missing')
    rmSync(join(dataDir, name))
    expect(await run(dataDir)).toMatch(new RegExp(`${name} is missing.*${advice}`))
    await loadDkimKey(dataDir, 'probe.example')
    expect(await run(dataDir)).not.toContain('is missing')
  })

  test('starts if only the last pages of its database are damaged', async () => {
    const dataDir = enrolled()
    await run(dataDir)
    const path = join(dataDir, 'probe.sqlite')
    writeFileSync(path, readFileSync(path).fill(0, 3 * 4096))
    expect(await run(dataDir)).toContain('probe.sqlite.damaged')
  })

  test.each([
    ...allDamages.map((damage) => ['keys/probe.pem', damage] as const),
    ...whileThere.map((damage) => ['identity.json', damage] as const),
  ])('whose %s is %s says how to enroll it again', async (name, damage) => {
    const dataDir = enrolled()
    damages[damage](join(dataDir, name))
    const message = await run(dataDir).catch((error: Error) => error.message)
    expect(message).toContain('enrolment-token')
    execFileSync('sh', ['-c', commandIn(message)])
    await expect(run(dataDir)).rejects.toThrow('MAILSCOUT_ENROLMENT_TOKEN is missing')
  })
})
