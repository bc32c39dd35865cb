import { finish } from './client/command.ts'
import { runConfigCommand } from './config/commands.ts'

// The YAML parser reads a variable for every token, which on the real environment takes a fifth of its time.
process.env = { ...process.env }

finish(await runConfigCommand(process.argv.slice(2), process.env))
