// The first step of run.sh, on whatever Node the machine has: installs the locked packages if the lock file
// has changed since the last install. They include the pinned Node 26, which is then first in PATH. This is
// plain JavaScript without imports from node_modules, because nothing may be installed yet.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  closeSync,
  existsSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

// Node 18 has no import.meta.dirname.
const root = fileURLToPath(new URL('..', import.meta.url))
const packages = join(root, 'node_modules')
const stamp = join(packages, '.mailscout-lock-hash')
const lock = join(root, '.ensure.lock')
const lockStaleMs = 15 * 60_000
const pinnedNode = join(packages, '.bin', 'node')
const majorMin = 26

const wanted = createHash('sha256')
  .update(readFileSync(join(root, 'package-lock.json')))
  .digest('hex')
const installed = () => existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted

// npm ci would empty the folder behind a link, which others may use.
if (!installed() && lstatSync(packages, { throwIfNoEntry: false })?.isSymbolicLink()) {
  console.error(
    'mailscout: node_modules is a symlink and lacks packages from package-lock.json. Run "npm ci" at its target, or remove the link.',
  )
} else if (!installed()) {
  takeLock()
  try {
    if (!installed()) install()
  } finally {
    rmSync(lock, { force: true })
  }
}

if (!existsSync(pinnedNode) && Number.parseInt(process.versions.node, 10) < majorMin) {
  console.error(
    `mailscout: this needs Node.js ${majorMin}, but found ${process.versions.node}, and the bundled one is missing ` +
      `or does not run here. It needs Linux with glibc and libatomic on x86-64 or arm64: there, run "npm ci --include=optional". ` +
      `On other systems, install Node.js ${majorMin} or later and put it first in the PATH.`,
  )
  process.exit(1)
}

function install() {
  console.log('mailscout: installing the locked packages (once; about 20 s)')
  const done = spawnSync('npm', ['ci', '--include=dev', '--loglevel=error'], {
    cwd: root,
    stdio: 'inherit',
    shell: process.platform === 'win32',
  })
  if (done.status !== 0) {
    console.error('mailscout: npm ci failed. Is the npm registry reachable? Nothing was started.')
    process.exitCode = 1
    rmSync(lock, { force: true })
    process.exit(1)
  }
  mkdirSync(packages, { recursive: true })
  // With another C library it installs but does not run, and would hide the machine's own Node.
  const tried = spawnSync(pinnedNode, ['--version'])
  if (tried.error?.code === 'ENOENT' || tried.status > 0) rmSync(pinnedNode, { force: true })
  writeFileSync(stamp, wanted)
}

/** Two npm commands must not rewrite node_modules at the same time: the second waits for the first. */
function takeLock() {
  for (let tries = 0; ; tries++) {
    try {
      closeSync(openSync(lock, 'wx'))
      return
    } catch (error) {
      if (error.code !== 'EEXIST') throw error
      if (tries === 0)
        console.log(`mailscout: waiting for another install. If there is none, run: rm "${lock}"`)
      if (Date.now() - (statSync(lock, { throwIfNoEntry: false })?.mtimeMs ?? Date.now()) > lockStaleMs)
        rmSync(lock, { force: true })
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200)
    }
  }
}
