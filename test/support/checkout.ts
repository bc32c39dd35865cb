/** A copy of the sources, in which a test may edit and build while other tests use the checkout. */
import { cpSync, readdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'

export const checkout = join(import.meta.dirname, '../..')

/** Installed, built or left behind by a run. */
const notCopied = ['node_modules', '.git', 'data', 'dist', '.vitest']

/** Returns `folder`. The installed packages are only linked. */
export function copyCheckout(folder: string): string {
  for (const name of readdirSync(checkout))
    if (!notCopied.includes(name)) cpSync(join(checkout, name), join(folder, name), { recursive: true })
  symlinkSync(join(checkout, 'node_modules'), join(folder, 'node_modules'))
  return folder
}

if (import.meta.main && process.argv[2] !== undefined) copyCheckout(process.argv[2])
