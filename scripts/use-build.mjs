/**
 * Preloaded by npm scripts so that bin/p2pnode runs dist/ instead of src/. cmd.exe has no
 * `NAME=value command` syntax.
 */
process.env.P2PNODE_BUILT = '1'
