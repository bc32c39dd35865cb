/** Tests the script that runs before every npm script. */
import { spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'

test('packages in a linked folder are kept, because others may use them too', () => {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-ensure-'))
  try {
    const [root, shared] = [join(folder, 'root'), join(folder, 'shared')]
    mkdirSync(join(root, 'bin'), { recursive: true })
    mkdirSync(join(shared, 'a-package'), { recursive: true })
    copyFileSync('bin/ensure.mjs', join(root, 'bin/ensure.mjs'))
    writeFileSync(join(root, 'package.json'), '{"name":"empty","version":"1.0.0"}')
    const lock = { name: 'empty', version: '1.0.0', lockfileVersion: 3, packages: {} }
    writeFileSync(join(root, 'package-lock.json'), JSON.stringify(lock))
    symlinkSync(shared, join(root, 'node_modules'))
    const { status, stderr } = spawnSync(process.execPath, [join(root, 'bin/ensure.mjs')], {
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
