/**
 * Bundles the package's `mailscout` command, and the plugins that run in its process. Finding and linking
 * their 150 modules would take Node longer than a test does. Other commands start their own program.
 */
import { dirname, join, relative } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { root } from './build-dependencies.ts'
import { bundleOptions } from './bundle-options.ts'

/** Each is bundled alone. Together, what they share would be split into dozens of small files. */
const entries = [
  'bin/cli.ts',
  'bin/plugin.ts',
  'bin/operate/status.ts',
  'bin/send-test/run.ts',
  'probe/cli/run.ts',
]

const leaveOtherEntries: Plugin = {
  name: 'entries',
  setup(bundler) {
    bundler.onResolve({ filter: /\.ts$/ }, ({ path, kind, resolveDir }) =>
      kind === 'dynamic-import' && entries.includes(relative(root, join(resolveDir, path)))
        ? { path: path.replace(/\.ts$/, '.js'), external: true }
        : undefined,
    )
  },
}

/** Writes the entries to their places in `lib`. Their parts lie beside them, so that paths stay right. */
export async function buildCommand(lib: string): Promise<void> {
  for (const entry of entries)
    await build({
      ...bundleOptions,
      entryPoints: [entry],
      outdir: join(lib, dirname(entry)),
      plugins: [leaveOtherEntries, ...bundleOptions.plugins],
    })
}
