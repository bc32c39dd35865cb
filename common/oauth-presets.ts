/** The token endpoints and scopes for mailboxes at Microsoft 365 and Google. */

export const microsoft = {
  /** `tenant`: the directory's ID, or one of its domains. */
  tokenUrl: (tenant: string): string =>
    `https://login.microsoftonline.com/${encodeURIComponent(tenant)}/oauth2/v2.0/token`,
  /** Both ask for whatever has been granted to the application, which may be IMAP, POP3 and SMTP. */
  scope: (hasRefreshToken: boolean): string =>
    hasRefreshToken
      ? 'https://outlook.office.com/.default offline_access'
      : 'https://outlook.office365.com/.default',
}

export const google = {
  hosts: /(^|\.)(gmail|googlemail)\.com$/i,
  tokenUrl: 'https://oauth2.googleapis.com/token',
  scope: 'https://mail.google.com/',
}

/** The defaults for a mailbox: Microsoft's if there is a tenant, Google's for its hosts, or else none. */
export function oauthPreset(
  tenant: string | undefined,
  host: string,
  hasRefreshToken: boolean,
): { tokenUrl?: string; scope?: string } {
  if (tenant !== undefined)
    return { tokenUrl: microsoft.tokenUrl(tenant), scope: microsoft.scope(hasRefreshToken) }
  return google.hosts.test(host) ? { tokenUrl: google.tokenUrl } : {}
}

/** Extracts the tenant from a URL built by `microsoft.tokenUrl`. */
export function tenantOf(tokenUrl: string): string | undefined {
  const tenant = /^https:\/\/login\.microsoftonline\.com\/([\w.-]+)\/oauth2\/v2\.0\/token$/.exec(tokenUrl)
  return tenant?.[1]
}
