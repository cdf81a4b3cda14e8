"""One side of a transfer by libtorrent, in a process of its own: over TCP from peer to peer, without a tracker or the DHT.

    python3 torrent.py seed PATH                    writes PATH.torrent, and prints its port
    python3 torrent.py get FOLDER TORRENT PORT      prints seconds until all is there and checked
"""
import os
import sys
import time

import libtorrent as lt

LOOPBACK = '127.0.0.1'


def session():
    return lt.session({
        'listen_interfaces': f'{LOOPBACK}:0',
        'enable_dht': False,
        'enable_lsd': False,
        'enable_upnp': False,
        'enable_natpmp': False,
        'enable_outgoing_utp': False,
        'enable_incoming_utp': False,
        'allow_multiple_connections_per_ip': True,
        'alert_mask': 0,
    })


def seed(path):
    storage = lt.file_storage()
    lt.add_files(storage, path)
    torrent = lt.create_torrent(storage, piece_size=0 if os.path.isdir(path) else 1024 * 1024)
    folder = path.rsplit('/', 1)[0]
    lt.set_piece_hashes(torrent, folder)
    encoded = lt.bencode(torrent.generate())
    side = session()
    side.add_torrent({'ti': lt.torrent_info(lt.bdecode(encoded)), 'save_path': folder, 'flags': lt.torrent_flags.seed_mode})
    with open(f'{path}.torrent', 'wb') as file:
        file.write(encoded)
    print(side.listen_port(), flush=True)
    sys.stdin.read()


def get(folder, torrent, port):
    info = lt.torrent_info(torrent)
    side = session()
    start = time.monotonic()
    handle = side.add_torrent({'ti': info, 'save_path': folder})
    handle.connect_peer((LOOPBACK, int(port)))
    while not handle.status().is_seeding:
        time.sleep(0.01)
    print(time.monotonic() - start, flush=True)


{'seed': seed, 'get': get}[sys.argv[1]](*sys.argv[2:])
