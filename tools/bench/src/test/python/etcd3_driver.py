"""The driver of python-etcd3."""

from collections.abc import Iterable
from typing import Any

import etcd3

import driver

OPTIONS = [
    ("grpc.max_receive_message_length", -1),
    # Each client has its own connection, as if it had its own process.
    ("grpc.use_local_subchannel_pool", 1),
]


class GrpcConnection:
    def __init__(self, host: str, port: int, password: str) -> None:
        self.client = etcd3.client(
            host, port, user="root", password=password, grpc_options=OPTIONS
        )
        # gRPC refuses call credentials without TLS. The token is in the metadata, too.
        self.client.call_credentials = self.client.watcher._credentials = None

    def put(self, key: str, value: str, lease: int = 0) -> None:
        self.client.put(key, value, lease)

    def get(self, key: str) -> bytes:
        return bytes(self.client.get(key)[0])

    def list(self, prefix: str, by_value: bool) -> Iterable[tuple[bytes, bytes]]:
        order = {"sort_order": "ascend", "sort_target": "value"} if by_value else {}
        response = self.client.get_prefix_response(prefix, **order)
        return [(kv.key, kv.value) for kv in response.kvs]

    def watch(self, watch: driver.Watch) -> None:
        def receive(response: Any) -> None:
            if isinstance(response, Exception):
                watch.end(response)
                # The library would reopen its stream in a busy loop.
                self.client.close()
            else:
                watch.deliver(
                    (event.mod_revision, event.key, event.value, event.prev_value)
                    for event in response.events
                )

        self.client.add_watch_prefix_callback(
            watch.prefix, receive, start_revision=watch.revision, prev_kv=watch.previous
        )

    def grant(self, ttl: int) -> int:
        return int(self.client.lease(ttl).id)

    def renew(self, lease: int) -> int:
        (response,) = self.client.refresh_lease(lease)
        return int(response.TTL)

    def revoke(self, lease: int) -> None:
        self.client.revoke_lease(lease)

    def try_lock(self, name: str, ttl: int) -> object | None:
        # This is what Lock.acquire sends, whose waiting fails with current tenacity.
        lock = self.client.lock(name, ttl)
        acquired = self.client.put_if_not_exists(lock.key, lock.uuid, self.grant(ttl))
        return lock if acquired else None

    def unlock(self, lock: Any) -> bool:
        lock.etcd_client = self.client
        return bool(lock.release())


driver.serve(GrpcConnection)
