/** What `mailscout serve` prints while it starts, and once it is ready. */
import type { RunningCoordinator, StartStep } from '../../coordinator/app.ts'
import { type HttpsNow, signInAddress } from '../../coordinator/commands/sign-in-address.ts'
import type { CoordinatorConfig } from '../../coordinator/config.ts'
import { signInLinkTerms, signInUrl } from '../../coordinator/manage/access/sign-in-links.ts'

const command = process.env.npm_lifecycle_event === 'serve' ? 'npm run sign-in' : 'mailscout sign-in'

export const stepTexts: Record<StartStep, string> = {
  database: 'starting the database',
  tables: 'checking its tables, which takes longer after an installation or upgrade',
  services: 'starting the dashboard and the probe',
}

export function greeting(
  config: CoordinatorConfig,
  { publicUrl, signInToken }: RunningCoordinator,
  https?: HttpsNow,
): string {
  const { base, notes: howToConnect, trouble } = signInAddress(publicUrl, config, https)
  const urlLine = signInToken === null ? `Dashboard   ${base}` : `Sign in     ${signInUrl(base, signInToken)}`
  const notes = [
    signInToken === null
      ? `To sign in, run "${command}".`
      : `The link ${signInLinkTerms}. For a new one, run "${command}".`,
    ...howToConnect,
  ]
  const paragraphs = trouble.length === 0 ? [notes] : [trouble, notes]
  return `
  Mailscout is running.

    ${urlLine}
    Data        ${config.dataDir}

  ${paragraphs.map((lines) => lines.join('\n  ')).join('\n\n  ')}

`
}
