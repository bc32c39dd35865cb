/**
 * Bundles the package's `mailscout` command, with the plugins that run in its process. Finding and linking
 * their 150 modules would take Node longer than a test does. Every other command starts a program of the tree.
 */
import { build } from 'esbuild'
import { bundleOptions } from './bundle-options.ts'

/** Replaces `cli.js` in the compiled `bin`. The parts lie beside it, because they find the tree from there. */
export async function buildCommand(bin: string): Promise<void> {
  await build({ ...bundleOptions, entryPoints: ['bin/cli.ts'], outdir: bin, chunkNames: 'cli-[name]-[hash]' })
}
