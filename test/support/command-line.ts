/** For the tools that developers run: `--help` prints the usage, and an unknown option starts nothing. */
import { type ParseArgsConfig, parseArgs } from 'node:util'
import { errorMessage } from '../../common/errors.ts'

export const asksForHelp = (args: readonly string[]): boolean =>
  args.includes('--help') || args.includes('-h')

export function readCommandLine<Config extends ParseArgsConfig>(usage: string, config: Config) {
  if (asksForHelp(config.args ?? process.argv.slice(2))) {
    console.log(usage)
    process.exit(0)
  }
  try {
    return parseArgs(config)
  } catch (error) {
    // Node's advice to put such a word after "--" would not help here.
    return refuse(errorMessage(error).replace(/ To specify a positional argument.*/s, ''), usage)
  }
}

export function refuse(reason: string, usage?: string): never {
  console.error(usage === undefined ? reason : `${reason}\n\n${usage}`)
  process.exit(2)
}
