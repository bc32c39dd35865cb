/** `npm run test:all -- compose`: the containers. It needs Docker, and ports 25, 80 and 443 on loopback. */

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { readCommandLine } from '../../support/command-line.ts'
import { notRunStatus } from '../../tools/run/job.ts'

readCommandLine('Usage: npm run test:all -- compose', {})

// Not `docker-compose` 1, which lacks commands that the manual uses.
if (spawnSync('docker', ['compose', 'ls']).status !== 0) {
  console.error('The compose tests were not run: they need a Docker engine, and "docker compose".')
  process.exit(notRunStatus)
}
for (const file of ['one-host.ts', 'pasted-container.ts', 'three-regions.ts']) {
  const { status } = spawnSync(process.execPath, [join(import.meta.dirname, file)], { stdio: 'inherit' })
  if (status !== 0) process.exitCode = 1
}
