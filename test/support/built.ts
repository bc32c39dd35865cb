/** The dashboard and the responder in `dist`, for tests whose coordinator serves them. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { checkout } from './checkout.ts'

/**
 * Builds them once for this process and all that it starts. Another build would empty the folder that a test
 * beside it is serving.
 */
export function ensureBuilt(): void {
  if (process.env.TEST_BUILT === '1') return
  // In a process of its own, because under Vitest's NODE_ENV it would be a development build.
  const env = { ...process.env, NODE_ENV: 'production' }
  execFileSync(process.execPath, [join(checkout, 'scripts/build.ts')], { env })
  process.env.TEST_BUILT = '1'
}

/** As a global setup of Vitest. */
export const setup = ensureBuilt
