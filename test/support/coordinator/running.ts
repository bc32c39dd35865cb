import type { ChildProcessWithoutNullStreams } from 'node:child_process'

/** Waits for the greeting of `serve` or the demo. The function that it returns gives all output so far. */
export async function untilRunning(child: ChildProcessWithoutNullStreams): Promise<() => string> {
  let output = ''
  await new Promise<void>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => {
        output += chunk
        if (output.includes('Mailscout is running')) resolve()
      })
    child.once('exit', () => reject(new Error(`Mailscout has ended:\n${output}`)))
  })
  return () => output
}
