/** The logins of the probes' own mail accounts. A probe gets only its own, and never OAuth credentials. */
import type { AccessTokens } from '../../common/oauth.ts'
import type { StoredOAuth } from '../channels/http/oauth-client.ts'
import { accountTokens } from '../settings/account-tokens.ts'
import { openLogin, sealLogin } from '../settings/probe-mail.ts'
import { readProbeMail, replaceLogin } from '../store/fleet/probe-mail.ts'
import type { HubContext } from './context.ts'

/** `login` is null if there is none, or it cannot be decrypted. */
export async function mailLoginsOf({ database, secretKeys }: HubContext, probeId: string) {
  const rows = (await readProbeMail(database.system, probeId)).filter(({ box }) => box !== null)
  return rows.map((row) => ({ id: row.id, isTrial: row.is_trial, login: openLogin(secretKeys(), row) }))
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
  const saved = logins.find(
    ({ isTrial, login }) => !isTrial && login?.oauth?.refresh_token === oauth.refresh_token,
  )
  const grant = grantOf(context, probeId, oauth)
  grant.saved = saved?.login?.rotated
  // A permission that was granted since the last trial is only in a new token.
  if (asked?.isTrial) grant.tokens.forget()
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
