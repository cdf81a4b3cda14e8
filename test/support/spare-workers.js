/**
 * Worker threads outlive the nodes of a test, because starting them takes more CPU time than most tests do.
 */
import { allowSpareWorkers } from '../../src/adapters/os/spare-workers.ts'

allowSpareWorkers(12)
