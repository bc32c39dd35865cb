import { execFileSync } from 'node:child_process'
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { KeyFollower } from '../../../coordinator/settings/keys/key-follower.ts'
import { fastRuntime } from '../../support/fast-runtime.ts'

const first = 'a'.repeat(32)
const both = `${'b'.repeat(32)}\n${first}\n`

function follow() {
  const dataDir = mkdtempSync(join(tmpdir(), 'mailscout-keys-'))
  const file = join(dataDir, 'own.key')
  writeFileSync(file, first)
  const config = { dataDir, secretKeys: null, secretKeyFile: file }
  const follower = new KeyFollower(config, { runtime: fastRuntime(200), logger })
  const stop = follower.follow()
  onTestFinished(async () => {
    await stop()
    rmSync(dataDir, { recursive: true })
  })
  const found = () => Promise.try(follower.read).then(({ ids }) => ids.length, String)
  return { file, found }
}

test('a changed, damaged or repaired key file needs no restart', async () => {
  const { file, found } = follow()
  expect(await found()).toBe(1)
  writeFileSync(file, 'short')
  await expect.poll(found).toContain('it is damaged')
  writeFileSync(file, both)
  await expect.poll(found).toBe(2)
})

test('while the key file hangs, the last keys stay in use', async () => {
  const { file, found } = follow()
  execFileSync('mkfifo', [`${file}.pipe`])
  renameSync(`${file}.pipe`, file)
  // This opens once the follower is reading, which then waits for the content.
  await using pipe = await open(file, 'w')
  expect(await found()).toBe(1)
  rmSync(file)
  await pipe.write(both)
})
