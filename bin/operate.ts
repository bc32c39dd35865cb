import { finish } from './client/command.ts'
import { runMaintenance } from './operate/maintenance.ts'
import { runStatus } from './operate/status.ts'

const words = process.argv.slice(2)
finish(await (words[0] === 'status' ? runStatus : runMaintenance)(words, process.env))
