/**
 * The entry point of the commands that are also Nagios plugins: supplies the environment, prints the output
 * and exits.
 */
import { hostname } from 'node:os'
import { systemRuntime as runtime } from '../common/runtime.ts'
import { promptPassword } from '../probe/cli/prompt.ts'

/** Time to send QUIT or LOGOUT. A server that never closes the connection must not delay the exit further. */
const lingerMs = 50

export async function runPlugin(name: 'check' | 'send-test', args: readonly string[]): Promise<void> {
  const machine = {
    runtime,
    environment: process.env,
    hostname: hostname(),
    promptPassword,
    ...(process.stdout.isTTY && { columns: process.stdout.columns || 80 }),
  }
  // A reader such as `head -1` may close the pipe early, which must not change the exit status.
  process.stdout.on('error', () => {})
  const { output, exitCode } =
    name === 'check'
      ? await (await import('../probe/cli/run.ts')).runCheck(args, machine)
      : await (await import('./send-test/run.ts')).runSendTest(args, machine, console.log)
  process.exitCode = exitCode
  process.stdout.write(`${output}\n`, () => setTimeout(() => process.exit(), lingerMs).unref())
}
