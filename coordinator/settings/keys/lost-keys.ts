/**
 * A signing key that has vanished gets a substitute, so that alerting goes on. A note in the data directory
 * names the substitutes, and the loss is reported for as long as one of them is in use.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellWord } from '../../../common/host/shell.ts'
import { createKeyPair, pemOf, writePrivateFile } from '../../../common/wire/keys.ts'
import type { LostKey } from '../../core/operations/root-key.ts'
import { restoreKeyAdvice, restoreKeysAdvice } from './advice.ts'

const notePath = (dataDir: string): string => join(dataDir, 'substitute-keys')

function readSubstitutes(dataDir: string): string[] {
  try {
    return readFileSync(notePath(dataDir), 'utf8').split('\n').filter(Boolean)
  } catch {
    return []
  }
}

/** Does nothing if the key exists. The note comes first, so that a crash cannot hide the loss. */
export function substituteKey(dataDir: string, name: LostKey['name']): void {
  const path = join(dataDir, 'keys', name)
  if (existsSync(path)) return
  const pair = createKeyPair()
  writePrivateFile(notePath(dataDir), `${[...readSubstitutes(dataDir), pair.kid].join('\n')}\n`)
  writePrivateFile(path, pemOf(pair))
}

/** The advice for the root key restores both. */
export function findLostKey(dataDir: string, kids: { root: string; signing: string }): LostKey | null {
  const substitutes = readSubstitutes(dataDir)
  const folder = join(dataDir, 'keys')
  const keep = `To keep the new key, delete ${shellWord(notePath(dataDir))} and restart.`
  if (substitutes.includes(kids.root))
    return { name: 'root.pem', folder, advice: `${keep} ${restoreKeysAdvice(folder)}` }
  if (!substitutes.includes(kids.signing)) return null
  const restore = restoreKeyAdvice(join(folder, 'coordinator.pem'))
  return { name: 'coordinator.pem', folder, advice: `${keep} Otherwise put the old one back. ${restore}` }
}
