/** Installs a release with its own packages, once. Only this step uses the network. */
import { execFileSync } from 'node:child_process'
import { existsSync, renameSync, rmSync } from 'node:fs'
import { checkOutRelease, releases } from '../../support/released.ts'

export type Version = keyof typeof releases

export const folderOf = (version: Version) => `/var/tmp/mailscout-releases/${releases[version]}`

export function install(version: Version): void {
  if (existsSync(folderOf(version))) return
  // Renamed at the end, so that an interrupted installation is never used.
  const cwd = `${folderOf(version)}.${process.pid}`
  try {
    checkOutRelease(version, cwd)
    // 0.4 lists its libraries as development dependencies.
    const packages = version === '0.4' ? '--include=dev' : '--omit=dev'
    execFileSync('npm', ['ci', packages, '--no-audit', '--no-fund'], { cwd, stdio: ['ignore', 2, 2] })
    // The upgrade test and a benchmark may install it at the same time.
    if (!existsSync(folderOf(version))) renameSync(cwd, folderOf(version))
  } finally {
    rmSync(cwd, { recursive: true, force: true })
  }
}
