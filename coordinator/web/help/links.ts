/** Where the manual explains what the dashboard shows. test/unit/manual follows every link. Pure. */
import type { Route } from '../links.ts'

export const manualRoot = './manual/'

/** `topic`: a page below `docs` without its extension, and perhaps an anchor. */
export const helpHref = (topic: string): string => `${manualRoot}docs/${topic.replace(/#|$/, '.html$&')}`

export const contentsHref = helpHref('README')
export const warningHelpHref = (kind: string): string => helpHref(`reference/warnings#${kind}`)
export const readinessHelpHref = (id: string): string => helpHref(`reference/readiness#${id}`)
export const causeHelpHref = (code: string | null): string =>
  helpHref(`alerts/messages#${code === null ? 'causes' : `cause-${code}`}`)

/** For links that do not follow from the route alone. */
export const topics = {
  firstRun: 'start/first-monitor',
  lockedOut: 'operation/accounts#if-you-cannot-sign-in',
  backups: 'operation/backups',
  backupCopies: 'operation/backups#keep-a-copy-elsewhere',
  domainChecks: 'testing/deliverability#see-what-to-fix',
  senders: 'testing/deliverability#read-dmarc-and-tls-reports',
}

/** By the page's route, in which `*` stands for an id. */
export const pageTopics: Readonly<Record<string, string>> = {
  '': 'start/dashboard#read-the-overview',
  monitors: 'start/dashboard#read-the-overview',
  'monitors/new': 'testing/choose',
  'monitors/*': 'start/dashboard#look-at-a-monitor',
  'monitors/*/settings': 'reference/monitors',
  'monitors/*/woken': 'alerts/escalation#set-up-an-escalation-policy',
  'monitors/*/install': 'start/first-monitor#3-add-the-monitor',
  'monitors/*/finish': 'start/first-monitor#4-check-that-an-alert-reaches-you',
  domains: 'start/dashboard#look-at-a-domain',
  groups: 'start/dashboard#look-at-a-domain',
  dmarc: topics.senders,
  'mail-systems': 'providers/customers#group-monitors-into-a-mail-system',
  reporters: 'testing/reporter',
  'maintenance-windows': 'alerts/maintenance',
  'server-windows': 'alerts/maintenance#maintenance-for-a-server',
  'status-pages': 'providers/status-pages',
  incidents: 'alerts/incidents',
  warnings: 'alerts/warnings',
  'escalation-policies': 'alerts/escalation#set-up-an-escalation-policy',
  contacts: 'alerts/channels',
  schedules: 'alerts/escalation#on-call-schedules',
  drills: 'alerts/escalation#rehearse-with-a-drill',
  team: 'alerts/escalation#one-team-for-many-customers',
  notifications: 'alerts/messages',
  probes: 'operation/probes#see-how-your-probes-are-doing',
  'probes/new': 'operation/probes#add-a-probe',
  'probes/*': 'operation/probes',
  reports: 'providers/reports',
  customers: 'providers/customers',
  'service-levels': 'providers/customers#service-levels',
  import: 'providers/customers#import-a-spreadsheet',
  people: 'operation/accounts',
  'api-keys': 'operation/accounts#api-keys',
  'audit-log': 'operation/accounts#see-who-changed-something',
  deleted: 'providers/customers#when-a-customer-leaves',
  account: 'operation/accounts',
  more: 'start/concepts#if-you-monitor-mail-for-others',
  settings: 'start/dashboard#change-the-settings',
  'settings/backups': topics.backups,
  'settings/blocklists': 'testing/deliverability#blocklists',
  'settings/branding': 'providers/status-pages#your-name-and-logo',
  'settings/destination-networks': 'operation/network#customers-urls',
  'settings/destinations': 'operation/monitoring',
  'settings/domain-checks': 'testing/deliverability#blocklists',
  'settings/domain-expiry': 'testing/deliverability#domain-expiry',
  'settings/forward-mailbox': 'testing/forward#the-forward-mailbox',
  'settings/dead-host': 'operation/monitoring#the-dead-host-alert',
  'settings/heartbeat': 'operation/monitoring#set-up-a-heartbeat',
  'settings/mail-account': 'operation/sending#send-through-a-relay',
  'settings/monitored-networks': 'testing/logins#monitor-private-addresses',
  'settings/move': 'operation/moving#change-the-name',
  'settings/networks': 'testing/logins#monitor-private-addresses',
  'settings/probes': 'operation/probes',
  'settings/public-url': 'operation/network#add-https',
  'settings/references': 'operation/probes#reference-servers',
  'settings/report-mailbox': topics.senders,
  'settings/return-domains': 'operation/probes#use-a-new-location',
  'settings/self-monitoring': 'operation/monitoring',
  'settings/sms-gateways': 'alerts/sms#add-a-gateway',
  'settings/sms-replies': 'alerts/sms#replies',
  'settings/smtp': 'alerts/channels#e-mail',
  'settings/time-zone': 'start/dashboard#change-the-time-zone',
  'settings/voice': 'alerts/sms#phone-calls',
}

export function pageHelpHref({ collection, id, action, params }: Route): string {
  if (collection === 'domains' && params.tab === 'dns') return helpHref(topics.domainChecks)
  if (collection === 'domains' && params.tab === 'senders') return helpHref(topics.senders)
  const routes = id === '' ? [] : [`${collection}/*/${action}`, `${collection}/${id}`, `${collection}/*`]
  const route = [...routes, collection].find((one) => Object.hasOwn(pageTopics, one))
  return route === undefined ? contentsHref : helpHref(pageTopics[route] ?? '')
}
