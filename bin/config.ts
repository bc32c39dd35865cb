import { runConfigCommand } from './config/commands.ts'

const { code, text } = await runConfigCommand(process.argv.slice(2), process.env)
if (code === 0) console.log(text)
else console.error(text)
process.exitCode = code
