/** Restarts the demo's processes when their source changes. */
import { join, relative } from 'node:path'
import type { FSWatcher } from 'vite'
import { type Part, programs } from '../../demo/demo.ts'
import { buildResponder } from '../build-responder.ts'

/** An editor or a formatter writes several times, and a checkout changes many files. */
const settleMs = 50

const folders = Object.keys(programs) as Part['program'][]

/** `path` is relative to the checkout. Vite takes care of the dashboard's own files. */
function programsUsing(path: string): readonly Part['program'][] {
  const isSource = /\/[^./][^/]*\.(ts|sql|css|sh|json)$/.test(path)
  if (!isSource || path.startsWith('coordinator/web/')) return []
  return folders.filter((program) => path.startsWith('common/') || path.startsWith(`${program}/`))
}

/**
 * Returns a function that stops watching. It uses Vite's watcher, because on Linux Node's recursive one loses
 * a file once an editor has replaced it.
 */
export function restartOnChange(
  watcher: FSWatcher,
  root: string,
  parts: readonly Part[],
): () => Promise<void> {
  const changed = new Set<Part['program']>()
  let timer: NodeJS.Timeout | undefined
  let restarting = Promise.resolve()

  async function restartChanged(): Promise<void> {
    // A mail server that `trial:break` has stopped stays down.
    const due = parts.filter(({ program, child }) => changed.has(program) && !child.stoppedOnPurpose())
    // For the coordinator's download. esbuild prints its errors itself.
    if (changed.has('responder')) buildResponder().catch(() => {})
    changed.clear()
    await Promise.all(due.map(restart))
  }

  watcher.add(['common', ...folders].map((folder) => join(root, folder)))
  watcher.on('all', (_, path) => {
    for (const program of programsUsing(relative(root, path))) changed.add(program)
    clearTimeout(timer)
    timer = setTimeout(() => {
      restarting = restarting.then(restartChanged)
    }, settleMs)
  })
  return async () => {
    await watcher.close()
    clearTimeout(timer)
    await restarting
  }
}

/** Does not wait for the start, so that a process that hangs there cannot delay the next restart. */
async function restart({ name, program, child }: Part): Promise<void> {
  const fromMs = performance.now()
  await child.stop()
  child.restart()
  child.ready(programs[program].readyLine).then(
    () => console.log(`  ${name} restarted in ${((performance.now() - fromMs) / 1000).toFixed(1)} s`),
    () => console.log(`  ${name} starts again with your next change`),
  )
}
