import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { findInstalled } from '../../../coordinator/store/embedded/binaries.ts'

let home = ''
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mailscout-binaries-'))
})
afterAll(() => rm(home, { recursive: true }))

async function install(name: string, programs: Record<string, string>): Promise<string> {
  const folder = join(home, name)
  await mkdir(folder)
  for (const [program, says] of Object.entries(programs)) {
    await writeFile(join(folder, program), `#!/bin/sh\necho '${says}'\n`)
    await chmod(join(folder, program), 0o755)
  }
  return folder
}

test('a local PostgreSQL is used if it is complete and of a supported version', async () => {
  const of18 = 'postgres (PostgreSQL) 18.6'
  const of15 = 'postgres (PostgreSQL) 15.14 (Debian 15.14-0+deb12u1)'
  const older = await install('older', { postgres: of15, initdb: '' })
  const alone = await install('alone', { postgres: of18 })
  const whole = await install('whole', { postgres: of18, initdb: '' })
  const outdated = await install('outdated', { postgres: 'postgres (PostgreSQL) 14.9', initdb: '' })
  expect(await findInstalled(['', 'bin', join(home, 'none'), outdated, alone], undefined)).toEqual([])
  expect(await findInstalled([older, alone, whole], undefined)).toMatchObject([
    { major: 15 },
    { major: 18, postgres: join(whole, 'postgres'), initdb: join(whole, 'initdb') },
  ])
})
