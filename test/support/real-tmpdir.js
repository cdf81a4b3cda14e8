/**
 * Nodes report real paths, and the temporary folder of macOS is behind a symbolic link.
 */
import { realpathSync } from 'node:fs'

if (process.env.TMPDIR) process.env.TMPDIR = realpathSync(process.env.TMPDIR)
