/** Tests deploy/prometheus-rules.yml with promtool: the one on the PATH, or else Debian's. */

import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { apt } from '../../installations/system/lab/install.ts'
import { unpack } from '../../installations/system/lab/unpack.ts'
import { readCommandLine } from '../../support/command-line.ts'

/** Unpacked, because installing it would set up a Prometheus server. Debian 12 has no separate package. */
function debianPromtool(directory: string): string {
  unpack([apt(['download', '--print-uris', 'promtool']).status === 0 ? 'promtool' : 'prometheus'], directory)
  return join(directory, 'usr/bin/promtool')
}

readCommandLine('Usage: npm run test:all -- alert-rules', {})

const scratch = mkdtempDisposableSync(join(tmpdir(), 'mailscout-promtool-'))
try {
  const promtool =
    spawnSync('promtool', ['--version']).status === 0 ? 'promtool' : debianPromtool(scratch.path)
  const cases = join(import.meta.dirname, 'cases.yml')
  process.exitCode = spawnSync(promtool, ['test', 'rules', cases], { stdio: 'inherit' }).status ?? 1
} finally {
  scratch.remove()
}
