export const monthlyReportLimits = {
  days: 366,
  /** Monitors times days: a month of 16,000 monitors, or a year of 1,300. */
  monitorDays: 500_000,
  /** A report lists the longest, and counts the rest. The same number of corrections is listed. */
  incidents: 1000,
  /** Applies to maintenance periods and to open warnings. */
  listed: 200,
  /** Those with DMARC and TLS reports. */
  domains: 10,
}
