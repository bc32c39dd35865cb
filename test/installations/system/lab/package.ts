import { execFile } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { promisify } from 'node:util'
import { installedPackage } from '../../../support/package.ts'

/** Puts a copy of the installed package into `prefix` below the folder. */
export async function installPackage(folder: string) {
  const installed = await installedPackage()
  mkdirSync(folder, { recursive: true })
  await promisify(execFile)('cp', ['-a', installed.prefix, folder])
  return installed
}
