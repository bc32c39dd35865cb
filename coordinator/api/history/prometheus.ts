/**
 * Prometheus' text format, written by hand: the registry of prom-client would take a second for thousands of
 * monitors, and hold up all else meanwhile.
 */
export type Labels = Record<string, string | number>
/** The series of one metric, line by line. */
export type Metric = { name: string; help: string; lines: string[] }

const escapes: Record<string, string> = { '\\': '\\\\', '"': '\\"', '\n': '\\n' }

export const written = (labels: Labels): string =>
  Object.entries(labels)
    .map(([name, value]) => `${name}="${String(value).replace(/[\\"\n]/g, (char) => escapes[char] ?? char)}"`)
    .join()

export const gaugesText = (metrics: readonly Metric[]): string =>
  metrics
    .flatMap(({ name, help, lines }) => [`# HELP ${name} ${help}`, `# TYPE ${name} gauge`, ...lines, ''])
    .join('\n')
