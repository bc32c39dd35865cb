/**
 * Runs scenario.ts for each release, all at once because they mostly wait. Needs root on Linux. A network
 * namespace keeps all traffic on loopback, and a PID namespace ends every process with its scenario.
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { readCommandLine, refuse } from '../../support/command-line.ts'
import { releases } from '../../support/released.ts'
import { install, type Version } from './install.ts'

const known = Object.keys(releases)
const usage = `Usage, as root: .ci/run upgrade [${known.join('|')}]…`
const { positionals } = readCommandLine(usage, { allowPositionals: true })
const versions = positionals.length > 0 ? positionals : known
if (!versions.every((name): name is Version => known.includes(name)) || process.getuid?.() !== 0)
  refuse(usage)
for (const version of versions) install(version)
console.log(`Upgrading from ${versions.join(', ')}. This takes a few minutes.`)
await Promise.all(versions.map(run))

async function run(version: Version): Promise<void> {
  const folder = mkdtempSync(`/var/tmp/mailscout-upgrade-${version}-`)
  // The embedded PostgreSQL runs as another user.
  chmodSync(folder, 0o755)
  const namespaces = ['--net', '--pid', '--mount-proc', '--kill-child']
  // The shell stays as process 1, because Node would not reap orphans.
  const shell = ['sh', '-ec', 'ip link set lo up; "$@" & wait $!', 'sh']
  const scenario = [process.execPath, join(import.meta.dirname, 'scenario.ts'), version, folder]
  const { PATH, NODE_COMPILE_CACHE, TEST_THOROUGH } = process.env
  const child = spawn('unshare', [...namespaces, ...shell, ...scenario], {
    // The caller's settings, such as DATABASE_URL, must not reach the programs.
    env: { PATH, NODE_COMPILE_CACHE, TEST_THOROUGH },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill('SIGKILL'))
  const [report, [status]] = await Promise.all([text(child.stdout), once(child, 'exit')])
  console.log(report)
  if (status === 0) return rmSync(folder, { recursive: true })
  console.error(`The logs and data of ${version} are kept in ${folder}`)
  process.exitCode = 1
}
