/** Compiled code is kept between runs: a worker of the tests is ready some seconds sooner. */
import { enableCompileCache } from 'node:module'

const { directory } = enableCompileCache()
// Threads and processes take it from there. Without it each would strip the types of its sources anew.
if (directory !== undefined) process.env.NODE_COMPILE_CACHE ??= directory
