/** Chromium on a host of its own, so that it reaches the lab's hosts by their names. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { launchChromium } from '../../../support/browser/chromium.ts'
import type { Lab } from './lab.ts'

export function launchOnLaptop(lab: Lab, name: string, chromium: string): Promise<Browser> {
  const launcher = join(lab.directory, `bin/chromium-${name}`)
  const { namespace } = lab.network.addHost({ name })
  writeFileSync(launcher, `#!/bin/sh\nexec ip netns exec ${namespace} ${chromium} "$@"\n`, { mode: 0o755 })
  return launchChromium(launcher)
}
