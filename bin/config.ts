import { finish } from './client/command.ts'
import { runConfigCommand } from './config/commands.ts'

finish(await runConfigCommand(process.argv.slice(2), process.env))
