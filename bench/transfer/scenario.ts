/**
 * The options of a scenario of the transfer benchmark. A scenario prints its own results.
 */
export interface ScenarioOptions {
  /** A temporary folder for all files, which is removed after the scenario. */
  folder: string
  /** The file size. If undefined, the scenario uses its own default. */
  sizeMiB?: number | undefined
  runs: number
  /** The stream window of p2pnode's protocol, in MiB. */
  window: string
  /** The variants to run, or the file counts for the `small` scenario. Undefined for the defaults. */
  only?: readonly string[] | undefined
  /** Another checkout to compare with. */
  against?: string | undefined
}

export type Scenario = (options: ScenarioOptions) => Promise<void>
