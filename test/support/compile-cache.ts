import { join } from 'node:path'
import { checkout } from './checkout.ts'

/** Lets all processes that start from now on share Node's cache of stripped and compiled sources. */
export function shareCompileCache(): void {
  process.env.NODE_COMPILE_CACHE ??= join(checkout, '.vitest/compiled')
}
