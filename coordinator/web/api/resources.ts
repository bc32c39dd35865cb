/** The API's resources, derived from its schemas. Only types are imported, to keep the bundle small. */

import type { Static } from 'typebox'
import type { MonitorTarget } from '../../../common/wire/assignment.ts'
import type { Progress, ResultDetail } from '../../../common/wire/results.ts'
import type * as keys from '../../contract/access/api-keys.ts'
import type * as audit from '../../contract/access/audit-log.ts'
import type * as customerSummaries from '../../contract/access/customer-summaries.ts'
import type * as customers from '../../contract/access/customers.ts'
import type * as levels from '../../contract/access/service-levels.ts'
import type * as contacts from '../../contract/alerting/contacts.ts'
import type * as drills from '../../contract/alerting/drills.ts'
import type * as policies from '../../contract/alerting/escalation-policies.ts'
import type * as schedules from '../../contract/alerting/schedules.ts'
import type * as domainSummaries from '../../contract/domains/domain-summaries.ts'
import type * as domains from '../../contract/domains/domains.ts'
import type * as quorum from '../../contract/evaluation/quorum.ts'
import type { Node } from '../../contract/expectation.ts'
import type * as drains from '../../contract/fleet/drains.ts'
import type * as probeRecords from '../../contract/fleet/probe-records.ts'
import type * as probes from '../../contract/fleet/probes.ts'
import type * as rollout from '../../contract/fleet/rollout.ts'
import type * as corrections from '../../contract/history/corrections.ts'
import type * as history from '../../contract/history/history.ts'
import type * as legs from '../../contract/history/legs.ts'
import type * as results from '../../contract/history/results.ts'
import type * as incidents from '../../contract/incidents/incidents.ts'
import type * as discoveries from '../../contract/monitors/discoveries.ts'
import type * as systems from '../../contract/monitors/mail-systems.ts'
import type * as windows from '../../contract/monitors/maintenance-windows.ts'
import type * as monitors from '../../contract/monitors/monitors.ts'
import type * as previews from '../../contract/monitors/previews.ts'
import type * as responder from '../../contract/monitors/responder.ts'
import type * as serverWindows from '../../contract/monitors/server-windows.ts'
import type * as summary from '../../contract/monitors/summary.ts'
import type * as destinations from '../../contract/notifications/destinations.ts'
import type * as notifications from '../../contract/notifications/notifications.ts'
import type * as smsTests from '../../contract/notifications/sms-tests.ts'
import type * as testMessages from '../../contract/notifications/test-messages.ts'
import type * as readiness from '../../contract/operations/readiness.ts'
import type * as branding from '../../contract/settings/branding.ts'
import type * as mailAccount from '../../contract/settings/mail-account.ts'
import type * as settings from '../../contract/settings/settings.ts'
import type * as warnings from '../../contract/warnings/warnings.ts'
import type * as reports from '../../features/monthly-reports/contract/monthly-reports.ts'
import type * as status from '../../features/status-pages/contract/status-pages.ts'

/** Overrides fields that the schema leaves untyped, or that the dashboard types differently. */
type With<T, Members> = Omit<T, keyof Members> & Members
/** All members of a union in one object, each optional. */
type Merged<T> = { [K in T extends unknown ? keyof T : never]?: T extends unknown ? T[K & keyof T] : never }

export type List<T> = { data: T[]; next_cursor: string | null }

export type { FieldError } from '../../core/text/field-errors.ts'

export type SessionInfo = Static<typeof keys.Session>
export type Me = NonNullable<SessionInfo['me']>
/** `key` is returned only when the key is created. */
export type ApiKey = Static<typeof keys.ApiKey> & Partial<Static<typeof keys.CreatedApiKey>>
export type AuditLine = Static<typeof audit.AuditLine>
export type Customer = Static<typeof customers.Customer>
export type CustomerSummary = customerSummaries.CustomerSummary
export type MonthlyReport = reports.MonthlyReport
export type CustomerUsage = reports.CustomerUsage
export type ServiceLevel = Static<typeof levels.ShownServiceLevel>

/** The API's target type has only the fields that all kinds share. */
type Target = With<Merged<MonitorTarget>, Merged<monitors.Monitor['target']>>
export type SentTarget = Static<typeof monitors.NewMonitor>['target']
export type Monitor = With<monitors.Monitor, { target: Target }>
export type Summary = summary.Summary
export type ListedMonitor = Monitor & { summary?: Summary }
export type Decision = Monitor['decision']
export type Verdict = Monitor['verdicts'][number]
export type VerdictWord = Verdict['verdict']
export type MonitorRoute = Monitor['routes'][number]
export type MonitorCertificate = Monitor['certificates'][number]
export type Lack = Monitor['detection_bound_lacks'][number]
export type Counts = Omit<Static<typeof monitors.Counts>, 'decisions'>
export type MonitorPreview = Static<typeof previews.Preview>
export type MonitorChangeToPreview = Static<typeof previews.ChangeToPreview>
export type PreviewedChange = Static<typeof previews.ChangePreview>['data'][number]
export type MailSystem = Static<typeof systems.MailSystem>
export type MaintenanceWindow = Static<typeof windows.MaintenanceWindow>
export type ServerWindow = serverWindows.ServerWindow
export type Discovery = discoveries.Discovery
export type Proposal = Discovery['proposals'][number]
export type ResponderGuide = Static<typeof responder.Guide>

export type Result = With<Static<typeof results.Result>, { detail: ResultDetail }>
export type Outcome = Result['outcome']
export type Place = NonNullable<Result['place']>
export type Stage = Static<typeof results.Stage>
export type TestUnderWay = With<Static<typeof results.TestUnderWay>, Progress>
export type LegsReading = Static<typeof legs.LegsAnswer>
export type LegsOfTest = Static<typeof legs.LegsOfTest>
export type Interval = NonNullable<LegsOfTest['outbound_ms']>
export type Availability = Static<typeof history.Availability>
export type History = Static<typeof history.History>
export type Figures = Omit<History['steps'][number], 'from'>
export type Gap = History['gaps'][number]

export type Correction = corrections.Correction
export type Incident = With<Static<typeof incidents.Incident>, { monitor_kind: Monitor['kind'] }>
export type IncidentLocation = Static<typeof quorum.IncidentLocation>
export type { Confirmation, Quorum } from '../../contract/evaluation/quorum.ts'
export type IncidentEvent = Static<typeof incidents.IncidentEvent>
export type Outage = Static<typeof incidents.Outage>

export type StatusPage = Static<typeof status.StatusPage>
export type StatusUpdate = Static<typeof status.StatusUpdate>
export type Branding = Static<typeof branding.Branding>

export type Warning = Static<typeof warnings.Warning>

export type Domain = Static<typeof domains.Domain>
export type DomainSummary = domainSummaries.DomainSummary
export type DomainDetail = Static<typeof domains.DomainDetail>
export type DomainCheck = DomainDetail['checks'][number]
export type DomainChange = Static<typeof domains.DomainChange>

export type Notification = Static<typeof notifications.Notification>
export type Contact = Static<typeof contacts.Contact>
export type Destination = Static<typeof destinations.ShownDestination>
export type NewTestMessage = Static<typeof testMessages.NewTestMessage>
export type TestMessage = Static<typeof testMessages.TestMessage>
export type { ProbeMail, ProbeMailPreview, ProbeMailTest } from '../../contract/fleet/probe-mail.ts'
export type AccountTest = Static<typeof mailAccount.AccountTest>
export type MailProvider = Static<typeof mailAccount.Provider>
export type Settings = Static<typeof settings.Settings>
export type EscalationPolicy = Static<typeof policies.Policy>
export type Drill = Static<typeof drills.Drill>
export type DrillPreview = Static<typeof drills.DrillPreview>
export type { DrillMessage, DrillSummary, NewDrill } from '../../contract/alerting/drills.ts'
export type Schedule = Static<typeof schedules.Schedule>
export type Shift = Static<typeof schedules.Shift>
export type SmsTest = Static<typeof smsTests.SmsTest>
export type Readiness = Static<typeof readiness.Readiness>
export type ReadinessStatus = Readiness['status']
export type ReadinessItem = Static<typeof readiness.Item>
export type Testable = Static<typeof readiness.Testable>

/** `enrolment_token` is present only in the response that creates the token. */
export type Probe = probes.Probe & Partial<Static<typeof probes.Enrolling>>

export type Drain = drains.Drain
export type ProbeRecords = Static<typeof probeRecords.ProbeRecords>
export type Rollout = Static<typeof rollout.Rollout>

export type FieldOfChannel = {
  title: string
  description: string
  example: string
  optional?: true
  secret?: true
}

/** The response of /forms.json. */
export type Forms = {
  requests: Record<string, Node>
  channels: Record<Destination['kind'], { title: string; fields: Record<string, FieldOfChannel> }>
  gateways: Record<string, Node>
}
