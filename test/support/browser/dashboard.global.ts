/** Builds the dashboard once for all browser tests. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'

/** In a process of its own, because under Vitest's NODE_ENV it would be a development build. */
export function setup(): void {
  const script = join(import.meta.dirname, '../../../scripts/build-web.ts')
  execFileSync(process.execPath, [script], { env: { ...process.env, NODE_ENV: 'production' } })
}
