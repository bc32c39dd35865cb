/** What test/tools/run needs to know about a run beyond its exit status. */
import { appendFileSync } from 'node:fs'
import { relative } from 'node:path'
import type { Reporter } from 'vitest/node'

/** Set where everything is installed, so that a skipped test means a broken setup. */
export const refusesSkips = process.env.TEST_NO_SKIPS === '1'

/** The arguments that repeat all that has failed, and nothing else. Without them, the whole run is repeated. */
export function noteFailed(args: readonly string[]): void {
  const list = process.env.TEST_FAILED
  if (list !== undefined) appendFileSync(list, args.map((word) => `${word}\n`).join(''))
}

export const ciReporter: Reporter = {
  onTestRunEnd(modules, unhandledErrors) {
    // With `-t`, the other tests of a file count as skipped.
    const whole = modules.filter(({ project }) => project.globalConfig.testNamePattern === undefined)
    const skipped = refusesSkips ? whole.flatMap(({ children }) => [...children.allTests('skipped')]) : []
    // A failure skips the tests that depend on it.
    for (const { module, fullName } of skipped.filter(({ module }) => module.ok())) {
      console.error(`skipped, although everything should be installed: ${module.moduleId} > ${fullName}`)
      process.exitCode = 1
    }
    const failed = [...modules.filter((module) => !module.ok()), ...skipped.map(({ module }) => module)]
    // An unhandled error names the file that was running, if any.
    const files = [
      ...failed.map(({ moduleId }) => moduleId),
      ...unhandledErrors.map((error) => error.VITEST_TEST_PATH),
    ]
    if (files.every((file) => typeof file === 'string')) noteFailed(files.map((file) => relative('.', file)))
  },
}
