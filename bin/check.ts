/** The entry point of `mailscout check TARGET`: supplies the environment, prints the output and exits. */
import { hostname } from 'node:os'
import { systemRuntime as runtime } from '../common/runtime.ts'
import { promptPassword } from '../probe/cli/prompt.ts'
import { runCheck } from '../probe/cli/run.ts'

/** Time to send QUIT or LOGOUT. A server that never closes the connection must not delay the exit further. */
const lingerMs = 50

export async function check(args: readonly string[]): Promise<void> {
  const machine = { runtime, environment: process.env, hostname: hostname(), promptPassword }
  const { output, exitCode } = await runCheck(args, {
    ...machine,
    ...(process.stdout.isTTY && { columns: process.stdout.columns || 80 }),
  })
  process.exitCode = exitCode
  // A reader such as `head -1` may close the pipe early, which must not change the exit status.
  process.stdout.on('error', () => {})
  process.stdout.write(`${output}\n`, () => setTimeout(() => process.exit(), lingerMs).unref())
}
