import assert from 'node:assert/strict'
import { parseArpTable } from '../../../../../src/adapters/libp2p/host/arp-table.ts'

const TABLES = {
  Linux: '10.0.0.7  0x1  0x0  02:00:00:00:00:07  *  eth0\n10.0.0.1  0x1  0x2  02:0a:bc:00:00:01  *  eth0\n',
  macOS:
    '? (10.0.0.7) at (incomplete) on en0 ifscope\n? (10.0.0.1) at 2:a:bc:0:0:1 on en0 ifscope [ethernet]\n',
  Windows: 'Interface: 10.0.0.5 --- 0xb\r\n  10.0.0.1    02-0A-BC-00-00-01    dynamic\r\n'
}

for (const [system, text] of Object.entries(TABLES))
  it(`reads the resolved entries of an ARP table in the format of ${system}`, () => {
    assert.deepEqual([...parseArpTable(text)], [['10.0.0.1', '02:0a:bc:00:00:01']])
  })
