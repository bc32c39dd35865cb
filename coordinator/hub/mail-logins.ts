/**
 * The probes' own mail settings and logins. A probe gets only its own, and never OAuth credentials. The
 * built-in probe's are among the installation's settings, because alerts and forwards may use them too.
 */
import type { AccessTokens } from '../../common/oauth.ts'
import type { StoredOAuth } from '../channels/http/oauth-client.ts'
import { builtInProbeId } from '../core/operations/built-in.ts'
import { accountTokens } from '../settings/account-tokens.ts'
import { type MailLogin, openLogin, sealLogin } from '../settings/probe-mail.ts'
import { findSavedMail, readProbeMail, replaceLogin } from '../store/fleet/probe-mail.ts'
import type { HubContext } from './context.ts'

export const mailSettingOf = async ({ database, settings }: HubContext, probeId: string) =>
  probeId === builtInProbeId ? settings.builtInMail : (await findSavedMail(database.system, probeId))?.setting

/** `login` is null if there is none, or it cannot be decrypted. */
type HeldLogin = { id: string; isTrial: boolean; login: MailLogin | null }

export async function mailLoginsOf(context: HubContext, probeId: string): Promise<HeldLogin[]> {
  const { database, secretKeys, settings } = context
  const rows = (await readProbeMail(database.system, probeId)).filter(({ box }) => box !== null)
  const logins = rows.map((row) => ({
    id: row.id,
    isTrial: row.is_trial,
    login: openLogin(secretKeys(), row),
  }))
  if (probeId !== builtInProbeId) return logins
  return [...logins, { id: settings.builtInMail.id, isTrial: false, login: settings.mailAccount }]
}

/** `unsaved`: a rotated refresh token waits here while its account is only being tried. */
type Grant = { tokens: AccessTokens; saved?: string | undefined; unsaved?: string | undefined }

/** By probe id, and then by credentials. */
const grantsOfHub = new WeakMap<HubContext['database'], Map<string, Map<string, Grant>>>()
/** The saved account's, and those of the latest trials. */
const grantsPerProbeMax = 3

/** Undefined unless `secret` names an account of this probe that uses OAuth. */
export async function mailTokensFor(
  context: HubContext,
  probeId: string,
  secret: string,
): Promise<Pick<AccessTokens, 'current'> | undefined> {
  const logins = await mailLoginsOf(context, probeId)
  const asked = logins.find(({ id }) => id === secret)
  const oauth = asked?.login?.oauth
  if (oauth === undefined) return undefined
  // A provider may accept each refresh token only once, so the built-in probe shares the tokens of alerts.
  const shared = probeId === builtInProbeId ? context.settings.tokensOf({ oauth }) : undefined
  // A permission that was granted since the last trial is only in a new token.
  if (asked?.isTrial) (shared ?? grantOf(context, probeId, oauth).tokens).forget()
  if (shared !== undefined) return shared
  const saved = logins.find(
    ({ isTrial, login }) => !isTrial && login?.oauth?.refresh_token === oauth.refresh_token,
  )
  const grant = grantOf(context, probeId, oauth)
  grant.saved = saved?.login?.rotated
  return {
    async current() {
      const token = await grant.tokens.current()
      const rotated = grant.unsaved
      if (saved === undefined || rotated === undefined) return token
      const sealed = sealLogin(context.secretKeys(), saved.id, { ...saved.login, rotated })
      if ((await replaceLogin(context.database.system, sealed)) && grant.unsaved === rotated) {
        grant.saved = rotated
        grant.unsaved = undefined
      }
      return token
    },
  }
}

function grantOf({ database, runtime, settings }: HubContext, probeId: string, oauth: StoredOAuth): Grant {
  const byProbe = grantsOfHub.get(database) ?? new Map<string, Map<string, Grant>>()
  const grants = byProbe.get(probeId) ?? new Map<string, Grant>()
  grantsOfHub.set(database, byProbe.set(probeId, grants))
  const rotations = {
    latestOf: (entered: string) => grant.unsaved ?? grant.saved ?? entered,
    rotate(_: string, latest: string) {
      grant.unsaved = latest
    },
  }
  const how = {
    runtime,
    get network() {
      return settings.network
    },
  }
  const key = JSON.stringify(oauth)
  const grant: Grant = grants.get(key) ?? { tokens: accountTokens(oauth, rotations, how) }
  grants.delete(key)
  grants.set(key, grant)
  for (const unused of [...grants.keys()].slice(0, -grantsPerProbeMax)) grants.delete(unused)
  return grant
}
