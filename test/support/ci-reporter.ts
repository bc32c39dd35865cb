/** What `.ci/run` and `.ci/all` need to know about a test run beyond its exit status. */
import { appendFileSync } from 'node:fs'
import type { Reporter } from 'vitest/node'

/** Set where everything is installed, so that a skipped test means a broken setup. */
export const refusesSkips = process.env.TEST_NO_SKIPS === '1'

/** `.ci/run` reruns these once. A name that is not a file, such as `unknown`, prevents that. */
export function noteFailedFiles(files: readonly string[]): void {
  const list = process.env.TEST_FAILED_FILES
  if (list !== undefined) appendFileSync(list, files.map((file) => `${file}\n`).join(''))
}

export const ciReporter: Reporter = {
  onTestRunEnd(modules, unhandledErrors) {
    const failed = modules.filter((module) => !module.ok()).map(({ moduleId }) => moduleId)
    noteFailedFiles(unhandledErrors.length > 0 ? ['unknown'] : failed)
    if (!refusesSkips) return
    for (const test of modules.flatMap((module) => [...module.children.allTests('skipped')])) {
      console.error(`skipped, although TEST_NO_SKIPS is set: ${test.module.moduleId} > ${test.fullName}`)
      process.exitCode = 1
    }
  },
}
