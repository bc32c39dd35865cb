/** A hosting server in a copy of this machine with systemd, on a host of the lab. Root may do anything there. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Box } from './box.ts'
import type { Lab } from './lab.ts'
import { mustRunInside } from './processes.ts'
import { until } from './until.ts'

const packages = { postfix: 'postfix-pgsql', exim: 'exim4-daemon-light' }
const ticksPerSecond = 100
const commandMsMax = 180_000

export async function startHostingServer(lab: Lab, system: keyof typeof packages) {
  const host = lab.network.addHost({ name: `many-${system}` })
  const box = new Box(lab, `many-${system}`)
  const read = (name: string) =>
    existsSync(join(box.folder, name)) ? readFileSync(join(box.folder, name), 'utf8') : ''
  box.download([packages[system]])
  const program = box.start(host, 'hosting-many.sh', {
    words: [system, packages[system]],
    shared: ['hosting.sh'],
    systemd: true,
  })
  await until('the hosting server', () => read('story').includes('ready') || !program.alive, {
    withinMs: commandMsMax,
  })
  if (!program.alive) throw new Error(`the hosting server did not start:\n${read('log').slice(-3000)}`)
  const systemd = readFileSync(`/proc/${program.pid}/task/${program.pid}/children`, 'utf8').trim()

  /** Runs a script as root there, and returns its output. */
  const run = (script: string) =>
    mustRunInside(
      host,
      ['nsenter', '--target', systemd, '--mount', '--pid', '--uts', '--root', '--wd', 'sh', '-ec', script],
      {
        timeoutMs: commandMsMax,
      },
    )

  return {
    host,
    run,
    /** Of everything that runs or has run there, the database too. */
    async cpuMs(): Promise<number> {
      const stats = (await run('cat /proc/[0-9]*/stat 2>/dev/null || true')).trim().split('\n')
      // User and system time of each process, and of its ended children (proc_pid_stat(5), fields 14 to 17).
      const ticks = stats.flatMap((line) =>
        line
          .slice(line.lastIndexOf(')') + 2)
          .split(' ')
          .slice(11, 15),
      )
      return (ticks.reduce((sum, text) => sum + Number(text), 0) * 1000) / ticksPerSecond
    },
    stop: () => program.kill(),
  }
}
