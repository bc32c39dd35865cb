/** Parses and builds the dashboard's hash URLs. */

export type Params = Record<string, string | undefined>
/** `#/monitors/ID/settings?…`. Missing parts are empty. */
export type Route = { collection: string; id: string; action: string; params: Params }

export function parseRoute(hash: string): Route {
  const [, path = '', query] = /^#(?!key=|link=|invitation=|sso=)\/?([^?]*)(.*)/.exec(hash) ?? []
  const [collection = '', id = '', action = ''] = path.split('/').map(decode)
  return { collection, id, action, params: Object.fromEntries(given([...new URLSearchParams(query)])) }
}

export function withQuery(path: string, params: Params): string {
  const query = new URLSearchParams(given(Object.entries(params)))
  return query.size === 0 ? path : `${path}?${query}`
}

const given = (params: [string, string | undefined][]) =>
  params.filter((param): param is [string, string] => (param[1] ?? '') !== '')

export const monitorHref = (id: string): string => `#/monitors/${encodeURIComponent(id)}`
export const incidentHref = (id: string): string => `#/incidents/${encodeURIComponent(id)}`
export const probeHref = (id: string): string => `#/probes/${encodeURIComponent(id)}`
export const drillHref = (id: string): string => `#/drills/${encodeURIComponent(id)}`
/** What a drill is started from. `owner` chooses between a monitor's two policies. */
export type Drilled = { policy: string } | { monitor: string; owner?: 'team' | undefined }
export const newDrillHref = (drilled: Drilled): string => withQuery('#/drills/new', drilled)
export type DomainTab = '' | 'dns' | 'senders' | 'history'
/** The page of a customer's domain or mail system. */
export const domainHref = (customerId: string, name: string, tab: DomainTab = ''): string =>
  withQuery(`#/domains/${customerId}/${encodeURIComponent(name)}`, { tab })
/** Leads to `domainHref`, where only the id is known. */
export const domainByIdHref = (id: string, tab: DomainTab): string =>
  withQuery(`#/domains/${encodeURIComponent(id)}`, { tab })
export const customerHref = (id: string): string => `#/customers/${encodeURIComponent(id)}`
/** A file, not a page of the dashboard. */
export const failurePeriodsHref = (monitorId: string): string =>
  withQuery(monitorHref(monitorId), { tab: 'outages' })
export const monthlyReportHref = (customerId: string, month: string): string =>
  withQuery(`./v1/reports/${encodeURIComponent(customerId)}`, { month, format: 'html' })
/** Without an id, the list. */
export const reportDomainHref = (id: string): string => `#/dmarc${id && `/${encodeURIComponent(id)}`}`
export const reporterHref = (id: string): string => `#/reporters/${encodeURIComponent(id)}`
export const groupHref = ({ customer_id, group }: { customer_id: string; group: string }): string =>
  domainHref(customer_id, group)
export const settingsHref = (section = ''): string => `#/settings${section && `/${section}`}`
export const forwardMailboxPath = 'forward-mailbox'
export const reportMailboxPath = 'report-mailbox'
export const reportMailboxHref = settingsHref(reportMailboxPath)
export const overviewHref = '#/'

/** The API key from `#key=…`, as `npm start` prints it; undefined if there is none. */
export function keyFromHash(hash: string): string | undefined {
  const found = /^#key=([^&]+)/.exec(hash)
  const key = found?.[1] === undefined ? '' : decode(found[1]).trim()
  return key === '' ? undefined : key
}

/** The token from `#link=…`, as `mailscout serve` prints it. */
export const linkFromHash = (hash: string): string | undefined => /^#link=([\w-]{1,100})/.exec(hash)?.[1]

export const invitationFromHash = (hash: string): string | undefined =>
  /^#invitation=(\w{1,100})/.exec(hash)?.[1]

/** Why single sign-on failed, from `#sso=…`. */
export const signInErrorFromHash = (hash: string): string | undefined => /^#sso=(\w+)/.exec(hash)?.[1]

function decode(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
