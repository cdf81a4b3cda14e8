import '../daemon/core/node-version.ts'

export type { ApplicationRun, OnStart } from './application.ts'
export { type EventuallyOptions, eventually, type WaitOptions } from './eventually.ts'
export { explore } from './explore/explore.ts'
export type { Choices, Step } from './explore/history.ts'
export type { ExploreOptions, Scenario, StepKind } from './explore/options.ts'
export type { ExploredFile, StartedDownload, World } from './explore/world.ts'
export {
  Internet,
  type InternetOptions,
  type RouterKind,
  whyNoDelay,
  whyNoMapping,
  whyNoRouters
} from './internet.ts'
export type { LinkOptions } from './links/links.ts'
export type { TracedMessage } from './links/trace.ts'
export { Lan, type LanHost, type LanOptions, whyNoNamespaces } from './namespaces.ts'
export { type PrivateDht, startPrivateDht, whyNoDht } from './private-dht.ts'
export { type CliOutcome, type ProcessNode, runCli, startProcessNode } from './process-node.ts'
export { BIN, type Ending, type Printed, ProgramRun, type RunOptions } from './program-run.ts'
export type { FolderFiles, SharedFile, SharedFolder } from './shared-files.ts'
export type { MemoryNode, SearchOutcome, TestApi, TestNode } from './test-node.ts'
export { type Isolation, type Strike, Testnet, type TestnetOptions } from './testnet.ts'
export { complete, type Edge, line, random, ring, star, type Topology } from './topology.ts'
