/** The package, packed and installed in the documented two steps, once for the whole run. */
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { madeOnce } from './once-per-run.ts'

/**
 * Packing builds, and rewrites package.json for a moment, so it gets a copy of the checkout. Packing a Git URL
 * would be slower, and miss uncommitted changes.
 */
const script = `"$1" "$2" "$PWD/source"
(cd source && npm pack --silent --pack-destination ..)
npm install -g --ignore-scripts --prefer-offline --prefix=prefix ./*.tgz`

export async function installedPackage() {
  const folder = await madeOnce('package', script, process.execPath, join(import.meta.dirname, 'checkout.ts'))
  const [packed = ''] = globSync('*.tgz', { cwd: folder })
  return { packed, source: join(folder, 'source'), prefix: join(folder, 'prefix') }
}
