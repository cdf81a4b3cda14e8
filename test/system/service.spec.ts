/**
 * Tests `p2pnode service` against a private systemd instance.
 */

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { requires } from '../support/platform.ts'

const ROOT = resolve(import.meta.dirname, '../..')

/** `p` prints the command's JSON, and its exit code. */
const SCRIPT = `
p() { ${process.execPath} ${ROOT}/bin/p2pnode "$@" --json 2>&1; echo "exit $?"; }
flags='--no-lan --no-dht --api 127.0.0.1:0 --listen /ip4/127.0.0.1/tcp/0'
p service status
# Back after 1 s, not 10.
mkdir -p "$HOME/.config/systemd/user/p2pnode.service.d"
printf '[Service]\\nRestartSec=1\\n' > "$HOME/.config/systemd/user/p2pnode.service.d/soon.conf"
p service install $flags --name 'a $HOME 100% \\ "é"'
p service status
p id
pid() { systemctl --user show p2pnode.service --property=MainPID --value; }
killed=$(pid)
kill -9 "$killed"
while [ "$(pid)" = "$killed" ] || [ "$(pid)" = 0 ]; do sleep 0.2; done
until p id | grep -q 'exit 0'; do sleep 0.5; done
p service status
p stop
# The process exits just after its API has closed.
while systemctl --user --quiet is-active p2pnode.service; do sleep 0.2; done
p service status
p service install $flags --listen /ip4/203.0.113.9/tcp/1
restarts() { systemctl --user show p2pnode.service --property=NRestarts --value; }
while [ "$(restarts)" = 0 ]; do sleep 0.2; done
systemctl --user stop p2pnode.service
sed -i s/--no-dht/--nonsense/ "$HOME/.config/systemd/user/p2pnode.service"
systemctl --user daemon-reload
systemctl --user start p2pnode.service
until systemctl --user --quiet is-failed p2pnode.service; do sleep 0.2; done
systemctl --user show p2pnode.service --property=ActiveState --property=NRestarts
p service remove
p service status
`

/** Toggles the service through the API that the web page uses, on a node that was started manually. */
const SWITCH_SCRIPT = `
p() { ${process.execPath} ${ROOT}/bin/p2pnode "$@" > "$HOME/out" 2>&1 || cat "$HOME/out"; }
data=$HOME/.local/share/p2pnode
api() {
  curl -s "$(jq -r .url "$data/api.json")/api/v1/service" -H "authorization: Bearer $(jq -r .token "$data/api.json")" "$@"
  echo
}
turn() { api -X PUT -H 'content-type: application/json' -d "{\\"on\\":$1}"; }
entries() { find "$HOME/.config" "$HOME/.local/share/applications" -name 'p2pnode.*' -printf '%f\\n' | sort | xargs; }
p start --background --no-lan --no-dht --api 127.0.0.1:0 --name ana
api
turn true
entries
turn false
entries
turn true
p stop
# The process exits just after its API has closed.
while systemctl --user --quiet is-active p2pnode.service; do sleep 0.2; done
# The next login.
systemctl --user start default.target
systemctl --user is-active p2pnode.service
until [ -z "$(p id)" ]; do sleep 0.2; done
p id --json; jq -r .nickname "$HOME/out"
api
p service uninstall
entries
ls "$data/key" | wc -l
`

describe('p2pnode service', function () {
  this.timeout(180_000)
  requires(this, 'Linux')
  let home: string

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'p2pnode-service-'))
  })

  afterEach(() => rm(home, { recursive: true, force: true, maxRetries: 5 }))

  async function withSystemd(test: Mocha.Context, script: string): Promise<string> {
    await writeFile(join(home, 'script.sh'), script)
    const args = [join(ROOT, 'test/support/user-systemd.sh'), join(home, 'script.sh'), home]
    // Inherits neither the P2PNODE_ variables nor the session of the user who runs the tests.
    const { PATH, P2PNODE_BUILT } = process.env
    const env = { PATH, ...(P2PNODE_BUILT && { P2PNODE_BUILT }) }
    const { code, out } = await new Promise<{ code: number; out: string }>(done => {
      execFile('sh', args, { env }, (error, out) => done({ code: Number(error?.code ?? 0), out }))
    })
    if (code !== 77) return out
    ;(test.test as { title: string }).title += ' [skipped: needs systemd, root and namespaces]'
    return test.skip()
  }

  it("can be turned on and off through the API, reuses the running node's flags, and preserves the data folder when uninstalled", async function () {
    const [on, off] = [true, false].map(on => JSON.stringify({ available: true, on }))
    assert.deepEqual((await withSystemd(this, SWITCH_SCRIPT)).split('\n'), [
      ...[off, on, 'p2pnode.desktop p2pnode.service p2pnode.service', off, '', on],
      ...['active', 'ana', on, '', '1', '']
    ])
  })

  it('installs a systemd unit that restarts the node after a crash or while its address is missing, but not after `p2pnode stop` or an invalid flag @long', async function () {
    const out = await withSystemd(this, SCRIPT)
    const log = await readFile(join(home, 'systemd.log'), 'utf8')
    assert.doesNotMatch(log, /p2pnode\.service:\d+:/, 'what systemd says of a line of the unit')
    const unit = join(home, '.config/systemd/user/p2pnode.service')
    const service = (installed: boolean, running: boolean) => [
      JSON.stringify({ installed, enabled: installed, running, unit }),
      `exit ${running ? 0 : 7}`
    ]
    const lines = out.trimEnd().split('\n')
    const [ready, id, failure] = [2, 6, 14].map(i => JSON.parse(lines[i] ?? '{}'))
    assert.deepEqual(
      lines,
      [
        service(false, false),
        [lines[2], 'exit 0'],
        service(true, true),
        [lines[6], 'exit 0'],
        service(true, true),
        ['{"left":true}', 'exit 0'],
        service(true, false),
        [lines[14], 'exit 1'],
        ['NRestarts=0', 'ActiveState=failed'],
        ['{"removed":true}', 'exit 0'],
        service(false, false)
      ].flat()
    )
    assert.equal(id.nickname, 'a $HOME 100% \\ "é"')
    assert.deepEqual([ready.peerId, ready.unit], [id.peerId, unit])
    assert.match(failure.message, /^the node did not start; for details, run: journalctl/)
  })
})
