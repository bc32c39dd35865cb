/** For processes that may end at any moment, and take their files with them. */
import { readFileSync } from 'node:fs'

export function readOrNothing(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

export function signalIfAlive(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal)
  } catch {
    // It has just exited.
  }
}
