/**
 * Microsoft sends a new refresh token with each access token, and expires one that is not replaced for 90
 * days. So the latest is kept in the state directory, under the hash of the one in agent.json.
 */
import { createHash } from 'node:crypto'
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { RefreshToken } from '../../common/oauth.ts'

export function keptRefreshToken(given: string, stateDir: string | undefined): RefreshToken {
  const name = `refresh-token-${createHash('sha256').update(given).digest('hex').slice(0, 32)}`
  /** Ignores errors, so that a full disk does not stop logins. The token is also kept in memory. */
  const onDisk = <T>(act: (path: string) => T): T | undefined => {
    try {
      return stateDir === undefined ? undefined : act(join(stateDir, name))
    } catch {
      return undefined
    }
  }
  let latest = onDisk((path) => readFileSync(path, 'utf8')) || given
  return {
    read: () => latest,
    write(token) {
      latest = token
      onDisk((path) => {
        writeFileSync(`${path}.new`, token, { mode: 0o600 })
        renameSync(`${path}.new`, path)
      })
    },
    forget() {
      latest = given
      onDisk((path) => rmSync(path))
    },
  }
}
