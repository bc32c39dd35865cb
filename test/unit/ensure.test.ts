/** Tests the scripts with which every npm script starts. */
import { spawnSync } from 'node:child_process'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

test('packages in a linked folder are kept, because others may use them too', () => {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-ensure-'))
  try {
    const root = join(folder, 'root')
    const shared = join(folder, 'shared')
    mkdirSync(join(root, 'scripts'), { recursive: true })
    mkdirSync(join(shared, 'a-package'), { recursive: true })
    copyFileSync('scripts/ensure.mjs', join(root, 'scripts/ensure.mjs'))
    writeFileSync(join(root, 'package.json'), '{"name":"empty","version":"1.0.0"}')
    const lock = { name: 'empty', version: '1.0.0', lockfileVersion: 3, packages: {} }
    writeFileSync(join(root, 'package-lock.json'), JSON.stringify(lock))
    symlinkSync(shared, join(root, 'node_modules'))
    const { status, stderr } = spawnSync(process.execPath, [join(root, 'scripts/ensure.mjs')], {
      encoding: 'utf8',
    })
    expect({ status, stderr }).toEqual({
      status: 0,
      stderr: expect.stringContaining('node_modules is a symlink'),
    })
    expect(existsSync(join(shared, 'a-package'))).toBe(true)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
})

/** Runs a copy of the script in a checkout whose path has a space, with an `npm` that installs `pinned`. */
function ensureOn(version: string, pinned: string | null) {
  const root = mkdtempSync(join(tmpdir(), 'mailscout ensure-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const folder of ['bin', 'scripts']) mkdirSync(join(root, folder))
  // Node 18 lacks import.meta.dirname.
  const script = readFileSync('scripts/ensure.mjs', 'utf8').replaceAll('import.meta.dirname', 'undefined')
  writeFileSync(join(root, 'scripts/ensure.mjs'), script)
  writeFileSync(join(root, 'package-lock.json'), '{}')
  if (pinned !== null) writeFileSync(join(root, 'pinned'), pinned, { mode: 0o755 })
  const npm = '#!/bin/sh\nmkdir -p node_modules/.bin\n[ ! -f pinned ] || cp pinned node_modules/.bin/node\n'
  writeFileSync(join(root, 'bin/npm'), npm, { mode: 0o755 })
  const pretend = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'${version}'})`
  const { status, stderr } = spawnSync(
    process.execPath,
    ['--import', pretend, join(root, 'scripts/ensure.mjs')],
    {
      encoding: 'utf8',
      env: { PATH: `${join(root, 'bin')}:/usr/bin:/bin` },
    },
  )
  return { status, stderr, usesPinned: existsSync(join(root, 'node_modules/.bin/node')) }
}

const runs = '#!/bin/sh\necho v26.0.0\n'
const needsOtherLibrary = '#!/nonexistent/ld.so\n'
const advice = expect.stringContaining('install Node.js 26')

test.each([
  ['18.20.0', 'runs', runs, { status: 0, stderr: '', usesPinned: true }],
  ['24.1.0', 'is missing', null, { status: 1, stderr: advice, usesPinned: false }],
  ['22.1.0', 'does not run', needsOtherLibrary, { status: 1, stderr: advice, usesPinned: false }],
  ['26.1.0', 'does not run', needsOtherLibrary, { status: 0, stderr: '', usesPinned: false }],
])('on Node %s, if the pinned one %s', (version, _, pinned, outcome) => {
  expect(ensureOn(version, pinned)).toEqual(outcome)
})

test('the first command in a new checkout installs, builds, and runs on the pinned Node', () => {
  const root = mkdtempSync(join(tmpdir(), 'mailscout run-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const folder of ['bin', 'scripts']) mkdirSync(join(root, folder))
  for (const name of ['ensure.mjs', 'run.sh']) copyFileSync(`scripts/${name}`, join(root, 'scripts', name))
  writeFileSync(join(root, 'package-lock.json'), '{}')
  writeFileSync(join(root, 'pinned'), '#!/bin/sh\necho "pinned $# $*"\n[ "$1" != main.ts ] || exit 7\n', {
    mode: 0o755,
  })
  const npm = '#!/bin/sh\nmkdir -p node_modules/.bin\ncp pinned node_modules/.bin/node\n'
  writeFileSync(join(root, 'bin/npm'), npm, { mode: 0o755 })
  symlinkSync(process.execPath, join(root, 'bin/node'))
  const { status, stdout } = spawnSync('sh', ['scripts/run.sh', '--build', 'node', 'main.ts', 'two words'], {
    cwd: root,
    encoding: 'utf8',
    env: { PATH: `${join(root, 'bin')}:/usr/bin:/bin` },
  })
  expect(stdout.split('\n').slice(1)).toEqual([
    'pinned 2 scripts/build.ts --if-changed',
    'pinned 2 main.ts two words',
    '',
  ])
  expect(status).toBe(7)
})
