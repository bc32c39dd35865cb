import { finish } from './client/command.ts'
import { runMaintenance } from './operate/maintenance.ts'

finish(await runMaintenance(process.argv.slice(2), process.env))
