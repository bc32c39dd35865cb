import { writeFileSync } from 'node:fs'

/**
 * Makes the kernel kill this process first when memory runs out. It would otherwise choose the largest,
 * which may be the database or the coordinator.
 */
export function markExpendable(pid: number): void {
  try {
    writeFileSync(`/proc/${pid}/oom_score_adj`, '1000')
  } catch {
    // Only Linux has this, and the process may have ended.
  }
}
