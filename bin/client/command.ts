/** What the commands that are clients of the API share: help, errors and exit status. */
import { errorMessage } from '../../common/errors.ts'

/** With the codes 1 and 64, `text` is an error message, unless it is a plugin's verdict. */
export type CommandResult = { code: number; text: string; isVerdict?: true }

export class UsageError extends Error {}

export const urlHelp = '  MAILSCOUT_URL        the coordinator (default: http://localhost:8080)'

export async function runCommand(
  [name, ...args]: string[],
  help: string,
  run: (args: string[]) => Promise<CommandResult>,
): Promise<CommandResult> {
  if (args.includes('--help') || args.includes('-h')) return { code: 0, text: help }
  try {
    return await run(args)
  } catch (error) {
    const isUsage =
      error instanceof UsageError || `${(error as { code?: string }).code}`.startsWith('ERR_PARSE')
    const text = `mailscout ${name}: ${errorMessage(error)}`
    return isUsage ? { code: 64, text: `${text}\n\n${help}` } : { code: 1, text }
  }
}

export function finish({ code, text, isVerdict }: CommandResult): void {
  if (!isVerdict && (code === 1 || code === 64)) console.error(text)
  else console.log(text)
  process.exitCode = code
}
