/** What `mailscout serve` prints while it starts, and once it is ready. */
import type { RunningCoordinator, StartStep } from '../../coordinator/app.ts'
import type { CoordinatorConfig } from '../../coordinator/config.ts'
import { isLocal } from '../../coordinator/core/operations/readiness/commands.ts'
import { signInLinkTerms, signInUrl } from '../../coordinator/manage/access/sign-in-links.ts'

const command = process.env.npm_lifecycle_event === 'serve' ? 'npm run sign-in' : 'mailscout sign-in'

export const stepTexts: Record<StartStep, string> = {
  database: 'starting the database',
  tables: 'checking its tables, which takes longer after an installation or upgrade',
  services: 'starting the dashboard and the probe',
}

export function greeting(
  { port, dataDir }: CoordinatorConfig,
  { publicUrl, signInToken }: RunningCoordinator,
): string {
  const urlLine =
    signInToken === null ? `Dashboard   ${publicUrl}` : `Sign in     ${signInUrl(publicUrl, signInToken)}`
  const notes = [
    signInToken === null
      ? `To sign in, run "${command}".`
      : `The link ${signInLinkTerms}. For a new one, run "${command}".`,
    ...(isLocal(publicUrl)
      ? [
          "From another computer, use this host's name in the address, or open a tunnel first:",
          `ssh -L ${port}:localhost:${port} USER@HOST`,
        ]
      : []),
  ]
  return `
  Mailscout is running.

    ${urlLine}
    Data        ${dataDir}

  ${notes.join('\n  ')}

`
}
