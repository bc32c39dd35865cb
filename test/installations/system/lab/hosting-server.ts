/** A hosting server in a copy of this machine with systemd, on a host of the lab. Root may do anything there. */
import { Box } from './box.ts'
import type { Lab } from './lab.ts'

const packages = { postfix: 'postfix-pgsql', exim: 'exim4-daemon-light' }
const ticksPerSecond = 100

export async function startHostingServer(lab: Lab, system: keyof typeof packages) {
  const host = lab.network.addHost({ name: `many-${system}` })
  const box = new Box(lab, `many-${system}`)
  await box.download([packages[system]])
  const { run, stop } = await box.boot(host, 'hosting-many.sh', {
    words: [system, packages[system]],
    shared: ['hosting.sh'],
  })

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
    stop,
  }
}
