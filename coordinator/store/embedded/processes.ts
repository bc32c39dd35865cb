/** Inspects other processes on this machine by process id. */
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'

const run = promisify(execFile)

/** True while the process runs. A zombie counts as dead. */
export async function isAlive(pid: number): Promise<boolean> {
  const status = await processStatus(pid)
  // Signal last: a process without a status has just ended, or /proc is missing or hides it.
  return status === undefined ? takesSignals(pid) : !['Z', 'X'].includes(status.state)
}

function takesSignals(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    // EPERM: the process is running as another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

/** The arguments of a process, joined by spaces; '' if it is gone. */
export async function commandLine(pid: number): Promise<string> {
  if (process.platform === 'linux') {
    const raw = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')
    return raw.replaceAll('\0', ' ').trim()
  }
  return run('ps', ['-o', 'command=', '-p', String(pid)]).then(
    ({ stdout }) => stdout.trim(),
    () => '',
  )
}

/**
 * When the process started. Process ids are reused, but never with the same start time. On systems without
 * /proc this is '', so only the id is compared.
 */
export const processStartTime = async (pid: number): Promise<string> =>
  (await processStatus(pid))?.startTicks ?? ''

async function processStatus(pid: number): Promise<{ state: string; startTicks: string } | undefined> {
  const text = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => undefined)
  // See proc_pid_stat(5): the state is field 3 and the start time field 22. The name in parentheses may
  // contain spaces and parentheses, so count from the last one.
  const fields = text?.slice(text.lastIndexOf(')') + 2).split(' ')
  const state = fields?.[0]
  const startTicks = fields?.[19]
  return state === undefined || startTicks === undefined ? undefined : { state, startTicks }
}
