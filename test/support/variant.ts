import { type TestFunction, test } from 'vitest'
import { isThorough } from './thorough.ts'

type Variant = Pick<typeof test, 'each'> & ((name: string, body: TestFunction, timeoutMs?: number) => void)

const leftOut = Object.assign(() => {}, { each: () => () => {} })

/**
 * A further variant of what the gate already tests, which only `npm run test:all` runs. It is left out rather
 * than skipped, because a skipped test fails the gate.
 */
export const variant: Variant = isThorough ? test : leftOut
