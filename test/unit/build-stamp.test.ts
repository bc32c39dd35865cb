import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { fingerprintOf, isCurrent, noteBuild } from '../../scripts/build-stamp.ts'
import { temporaryDirectory } from '../support/probe/probe-parts.ts'

function builtCheckout() {
  const { path: root, remove } = temporaryDirectory()
  onTestFinished(remove)
  const write = (path: string, text = 'changed') => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  const results = [
    'web/index.html',
    'web/assets/a.js',
    'probe/install.sh',
    'mailscout-responder.cjs',
    'install.sh',
  ]
  for (const path of ['coordinator/web/app.tsx', 'README.md', 'package-lock.json']) write(path, '')
  for (const path of results) write(`dist/${path}`)
  noteBuild(root, fingerprintOf(root))
  return { root, write, isBuilt: () => isCurrent(root, fingerprintOf(root)) }
}

test.each(['coordinator/web/app.tsx', 'docs/new/page.md', 'README.md', 'package-lock.json'])(
  'a start builds again after %s was written',
  (path) => {
    const { write, isBuilt } = builtCheckout()
    expect(isBuilt()).toBe(true)
    write(path)
    expect(isBuilt()).toBe(false)
  },
)

test('a start builds again after a source was renamed', () => {
  const { root, isBuilt } = builtCheckout()
  renameSync(join(root, 'README.md'), join(root, 'OTHER.md'))
  expect(isBuilt()).toBe(false)
})

test.each(['', 'web', 'web/assets', 'probe/install.sh', 'mailscout-responder.cjs'])(
  'a start builds again after dist/%s was deleted',
  (path) => {
    const { root, isBuilt } = builtCheckout()
    rmSync(join(root, 'dist', path), { recursive: true })
    expect(isBuilt()).toBe(false)
  },
)

test("the demo's data and a log cause no build", () => {
  const { write, isBuilt } = builtCheckout()
  write('data/log')
  write('nohup.out')
  expect(isBuilt()).toBe(true)
})
