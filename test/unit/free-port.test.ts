import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { freePort } from '../../demo/free-port.ts'

test.runIf(process.platform === 'linux')(
  'two processes never get the same port to listen on later',
  async () => {
    // Enough for several of them to be equal by chance.
    const length = 400
    const ours = await Promise.all(Array.from({ length }, freePort))
    const script = `const { freePort } = await import('${import.meta.resolve('../../demo/free-port.ts')}')
    console.log(JSON.stringify(await Promise.all(Array.from({ length: ${length} }, freePort))))`
    const theirs: number[] = JSON.parse(
      execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' }),
    )
    expect(new Set([...ours, ...theirs]).size).toBe(2 * length)
  },
)
