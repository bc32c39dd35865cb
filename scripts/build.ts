/**
 * `npm run build`: builds the responder as a single file, the probe's archive, and the dashboard. With
 * `--if-changed`, which every start of a checkout uses, it does nothing while the last build is current.
 */
import { join } from 'node:path'
import { fingerprintOf, isCurrent, noteBuild } from './build-stamp.ts'

const root = join(import.meta.dirname, '..')
// Taken first, so that a file which is saved during the build causes another.
const fingerprint = fingerprintOf(root)

if (!(process.argv.includes('--if-changed') && isCurrent(root, fingerprint))) {
  console.log('  building the dashboard, the probe and the responder …')
  // An interrupted build leaves nothing that counts as current.
  noteBuild(root, '')
  // Loading the bundlers takes longer than finding that nothing has changed.
  await Promise.all([
    import('./build-probe.ts').then(({ buildProbe }) => buildProbe()),
    import('./build-responder.ts').then(({ buildResponder }) => buildResponder()),
    import('./build-web.ts').then(({ buildWeb }) => buildWeb()),
  ])
  noteBuild(root, fingerprint)
}
