/**
 * Writes the Prometheus text format directly, because the client's registry would block the process for a
 * second with thousands of monitors.
 */
export type Labels = Record<string, string | number>
export type Metric = { name: string; help: string; lines: string[] }

const escapes: Record<string, string> = { '\\': '\\\\', '"': '\\"', '\n': '\\n' }

export const formatLabels = (labels: Labels): string =>
  Object.entries(labels)
    .map(([name, value]) => `${name}="${String(value).replace(/[\\"\n]/g, (char) => escapes[char] ?? char)}"`)
    .join()

export const gaugesText = (metrics: readonly Metric[]): string =>
  metrics
    .flatMap(({ name, help, lines }) => [`# HELP ${name} ${help}`, `# TYPE ${name} gauge`, ...lines, ''])
    .join('\n')
