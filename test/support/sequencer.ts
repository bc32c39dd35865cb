import { BaseSequencer, type TestSpecification } from 'vitest/node'

const isScenario = ({ moduleId }: TestSpecification) => /\/test\/scenarios\/|\/transcripts\./.test(moduleId)
const isPure = ({ project }: TestSpecification) => project.name === 'pure'

/**
 * Starts with the scenarios and transcripts, and goes on with the other pure tests. Vitest starts large files
 * first, but these small files may compute for a minute, while the other workers would have nothing left.
 */
export class ScenariosFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = (file: TestSpecification) => (isScenario(file) ? 0 : isPure(file) ? 1 : 2)
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b))
  }
}
