/**
 * The entry point of the commands that are also Nagios plugins: loads the one that is named, supplies the
 * environment, prints the output and exits.
 */
import { hostname } from 'node:os'
import { systemRuntime as runtime } from '../common/runtime.ts'
import type { Machine } from '../probe/cli/machine.ts'
import { finish } from './client/command.ts'

/** Time to send QUIT or LOGOUT. A server that never closes the connection must not delay the exit further. */
const lingerMs = 50

const [name = '', ...args] = process.argv.slice(2)
const machine: Machine = {
  runtime,
  environment: process.env,
  hostname: hostname(),
  promptPassword: async (question) => (await import('../probe/cli/prompt.ts')).promptPassword(question),
  ...(process.stdout.isTTY && { columns: process.stdout.columns || 80 }),
}
// A reader such as `head -1` may close the pipe early, which must not change the exit status.
process.stdout.on('error', () => {})

if (name === 'check') print(await (await import('../probe/cli/run.ts')).runCheck(args, machine))
else if (name === 'send-test')
  print(await (await import('./send-test/run.ts')).runSendTest(args, machine, console.log))
else finish(await (await import('./operate/status.ts')).runStatus([name, ...args], process.env))

function print({ output, exitCode }: { output: string; exitCode: number }): void {
  process.exitCode = exitCode
  process.stdout.write(`${output}\n`, () => setTimeout(() => process.exit(), lingerMs).unref())
}
