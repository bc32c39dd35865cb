/** The package, packed once for the whole run and installed in the documented two steps. */
import { execFile } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { copyCheckout } from '../../support/checkout.ts'
import type { Lab } from './lab.ts'

/** Packing builds, and rewrites package.json for a moment, so it gets a copy of the checkout. */
export const packedSource = (lab: Lab): string => join(lab.directory, 'source')

const npm = (cwd: string, ...text: string[]) => promisify(execFile)('npm', text, { cwd })

let packing: Promise<string> | undefined

/**
 * Installs into `prefix` below the folder, and returns the name of the packed file. Packing a Git URL would
 * be slower, and miss uncommitted changes.
 */
export async function installPackage(lab: Lab, folder: string): Promise<string> {
  packing ??= npm(
    copyCheckout(packedSource(lab)),
    'pack',
    '--silent',
    '--pack-destination',
    lab.directory,
  ).then(({ stdout }) => stdout.trim())
  const packed = await packing
  mkdirSync(folder, { recursive: true })
  await npm(
    folder,
    'install',
    '-g',
    '--ignore-scripts',
    '--prefer-offline',
    '--prefix=prefix',
    join(lab.directory, packed),
  )
  return packed
}
