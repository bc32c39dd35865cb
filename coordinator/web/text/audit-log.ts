/** Where an entry of the audit log leads. */
import type { AuditLine } from '../api/resources.ts'
import { domainByIdHref, monitorHref, reportDomainHref, reporterHref, settingsHref } from '../links.ts'

const below = (path: string) => (id: string) => `#/${path}/${id}`

/** The kinds of object that have a page. */
const pages = new Map<string, (id: string) => string>(
  Object.entries({
    api_key: below('api-keys'),
    branding: () => settingsHref(),
    contact: below('contacts'),
    customer: below('customers'),
    domain: (id: string) => domainByIdHref(id, 'dns'),
    drill: below('drills'),
    escalation_policy: below('escalation-policies'),
    import: below('import'),
    incident: below('incidents'),
    mail_system: below('mail-systems'),
    maintenance_window: below('maintenance-windows'),
    monitor: monitorHref,
    person: below('people'),
    probe: below('probes'),
    report_domain: reportDomainHref,
    reporter: reporterHref,
    schedule: below('schedules'),
    server_window: () => '#/server-windows',
    service_level: below('service-levels'),
    settings: () => settingsHref(),
    status_page: below('status-pages'),
  }),
)

export function auditHref({
  object,
  action,
  detail,
}: Pick<AuditLine, 'object' | 'action' | 'detail'>): string | null {
  const [kind = '', id = ''] = object.split(' ')
  if (/\.(delete|remove|erase)$/.test(action) || action === 'reporter.revoke') return null
  if (kind !== 'finding') return pages.get(kind)?.(id) ?? null
  if (detail.reporter_id) return reporterHref(String(detail.reporter_id))
  return detail.monitor_id ? monitorHref(String(detail.monitor_id)) : '#/warnings'
}
