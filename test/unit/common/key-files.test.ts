/** Who may read a key's file. */
import { chmodSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { loadOrCreateKeyPair } from '../../../common/wire/keys.ts'

function keyWithModes(ofFolder: number, ofFile: number) {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-keys-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'root.pem')
  const { kid } = loadOrCreateKeyPair(path)
  chmodSync(folder, ofFolder)
  chmodSync(path, ofFile)
  return { path, kid }
}

test("a key on a volume that the platform has opened to a group, as Kubernetes' fsGroup does, is closed again", () => {
  const { path, kid } = keyWithModes(0o2770, 0o660)
  expect(loadOrCreateKeyPair(path).kid).toBe(kid)
  expect(statSync(path).mode & 0o777).toBe(0o600)
})

test.each([
  ['its group, after a careless copy', 0o750, 0o640],
  ['everybody', 0o2775, 0o664],
])('a key that is open to %s is refused', (_, ofFolder, ofFile) => {
  const { path } = keyWithModes(ofFolder, ofFile)
  expect(() => loadOrCreateKeyPair(path)).toThrow('is readable by other users')
})
