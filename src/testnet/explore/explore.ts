/**
 * Runs random histories on test networks, and shrinks the first one that fails.
 */
import { inspect } from 'node:util'
import { type Failure, isSameFailure } from './failure.ts'
import { drawHistory, type Step } from './history.ts'
import { type ExploreOptions, type Plan, planOf, type Scenario } from './options.ts'
import { printTest, scenarioNameOfCaller } from './print-test.ts'
import { runHistory } from './run-history.ts'
import { type Shrunk, shrink } from './shrink.ts'

/** The real time between two lines of progress. */
const PROGRESS_INTERVAL_NS = 5_000_000_000n

/**
 * Runs one random history for each seed, in virtual time, and calls the scenario's `check` after all faults
 * have ended.
 *
 * @throws Error for the first history that fails. Its message has a test that repeats the shrunk history; it
 *   also has the properties `seed`, `history` and `cause`.
 */
export async function explore<State = undefined>(
  scenario: Scenario<State>,
  options: ExploreOptions
): Promise<void> {
  const plan = planOf(scenario, options)
  const scenarioName = scenarioNameOfCaller()

  for (const seed of plan.seeds) {
    const history = plan.history ?? drawHistory(plan.kinds, { seed, nodes: plan.nodes, length: plan.length })
    const first = await runHistory(plan, seed, history)
    if (first === undefined) continue
    if (plan.history !== undefined) throw errorOf(seed, history, first)

    const { items, runs, isMinimal, failure } = await shrinkFailure(plan, seed, history, first)
    const limit = isMinimal ? '' : ', the limit "maxShrinkRuns"'
    const summary = `Shrunk from ${history.length} steps to ${items.length} in ${runs} runs${limit}.`
    throw errorOf(seed, items, failure, `${summary} ${printTest(scenarioName, seed, items)}`)
  }
}

async function shrinkFailure(
  plan: Plan,
  seed: number,
  history: readonly Step[],
  first: Failure
): Promise<Shrunk<Step> & { failure: Failure }> {
  let shortest = { failure: first, length: history.length }
  let runs = 0
  let reportedAt = process.hrtime.bigint()

  const failsAlike = async (candidate: readonly Step[]): Promise<boolean> => {
    if (process.hrtime.bigint() - reportedAt >= PROGRESS_INTERVAL_NS) {
      const progress = `${shortest.length} steps left after ${runs} of at most ${plan.maxShrinkRuns} runs`
      console.error(`explore: seed ${seed} failed in ${first.stage}; shrinking: ${progress}`)
      reportedAt = process.hrtime.bigint()
    }

    runs++
    const failure = await runHistory(plan, seed, candidate)
    if (failure === undefined || !isSameFailure(first, failure)) return false

    shortest = { failure, length: candidate.length }
    return true
  }

  const shrunk = await shrink(history, failsAlike, plan.maxShrinkRuns)
  return { ...shrunk, failure: shortest.failure }
}

function errorOf(seed: number, history: readonly Step[], { stage, error }: Failure, advice?: string): Error {
  const reason = Error.isError(error) ? error.message.trimEnd() : inspect(error)
  const paragraphs = [`seed ${seed} failed in ${stage}: ${reason}`, ...(advice === undefined ? [] : [advice])]

  return Object.assign(new Error(paragraphs.join('\n\n'), { cause: error }), { seed, history })
}
