import { writeFileSync } from 'node:fs'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/**
 * Ends the process from any thread, even while another is stuck in a system call. `process.exit` would end
 * only a worker thread, and on the main thread it waits for all others.
 */
export function killThisProcess(): void {
  process.kill(process.pid, 'SIGKILL')
  // Only PID 1 gets here. The kernel drops the signals that it sends itself, but not those of a crash, and
  // `process.abort` is not available in a thread.
  try {
    // A core dump would contain the keys.
    writeFileSync('/proc/self/coredump_filter', '0')
  } catch {
    // /proc is missing or read-only.
  }
  setFlagsFromString('--expose-trigger-failure')
  runInNewContext('triggerCheckFalse()')
}
