/**
 * A wall clock that a test can set, for the programs that get its environment. The machine's is untouched.
 */
import { globSync, renameSync, writeFileSync } from 'node:fs'
import type { Wanted } from './install.ts'

const library = '/usr/lib/*/faketime/libfaketimeMT.so.1'
export const faketimePackage: Wanted = ['libfaketime', library]

export function fakeClock(file: string) {
  let behindS = 0
  const setBack = (seconds: number): void => {
    behindS += seconds
    writeFileSync(`${file}.new`, behindS > 0 ? `-${behindS}\n` : `+${-behindS}\n`)
    renameSync(`${file}.new`, file)
  }
  setBack(0)
  const environment = {
    LD_PRELOAD: globSync(library)[0] ?? '',
    FAKETIME_TIMESTAMP_FILE: file,
    FAKETIME_NO_CACHE: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    FAKETIME_FORCE_MONOTONIC_FIX: '0',
  }
  return { environment, setBack, advance: (seconds: number) => setBack(-seconds) }
}
