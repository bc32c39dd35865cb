import type { Cost } from './cost.ts'

export const CostList = ({ costs }: { costs: readonly Cost[] }) => (
  <ul class="costs">
    {costs.map(({ what, before, after }, index) => (
      <li key={index}>
        <strong>{what}</strong>
        <dl>
          <div>
            <dt>Now</dt>
            <dd>{before}</dd>
          </div>
          <div>
            <dt>After the change</dt>
            <dd class="tone-warn strong">{after}</dd>
          </div>
        </dl>
      </li>
    ))}
  </ul>
)
