"""The driver of etcd3gw, OpenStack's client for the JSON gateway."""

import base64
import traceback
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

import etcd3gw

import driver


@dataclass
class EventCallback:
    watch: driver.Watch

    def __call__(self, event: dict[str, Any]) -> None:
        kv = event["kv"]
        previous = base64.b64decode(event.get("prev_kv", {}).get("value", ""))
        self.watch.deliver(
            [(int(kv["mod_revision"]), kv["key"], kv.get("value", b""), previous)]
        )


def reporting_its_end(read: Callable[[object, EventCallback], None]) -> object:
    """Wraps the library's reader of a watch, which ends without telling anyone."""

    def wrapped(response: object, callback: EventCallback) -> None:
        try:
            read(response, callback)
            callback.watch.end("the end of the response")
        except Exception as error:
            *_, (frame, _) = traceback.walk_tb(error.__traceback__)
            # If the server has sent an error, only the reader's variable shows it.
            callback.watch.end(frame.f_locals.get("payload", error))

    return wrapped


class GatewayConnection:
    def __init__(self, host: str, port: int, password: str) -> None:
        self.client = etcd3gw.Etcd3Client(host, port, api_path="/v3/")
        self.client.session.trust_env = False
        user = {"name": "root", "password": password}
        answer = self.client.post(self.client.get_url("/auth/authenticate"), json=user)
        self.client.session.headers["Authorization"] = answer["token"]

    def put(self, key: str, value: str, lease: int = 0) -> None:
        self.client.put(key, value, etcd3gw.Lease(lease) if lease else None)

    def get(self, key: str) -> bytes:
        return bytes(self.client.get(key)[0])

    def list(self, prefix: str, by_value: bool) -> Iterable[tuple[bytes, bytes]]:
        order = ("ascend", "value") if by_value else ()
        return [
            (kv["key"], value) for value, kv in self.client.get_prefix(prefix, *order)
        ]

    def watch(self, watch: driver.Watch) -> None:
        etcd3gw.watch.Watcher(
            self.client,
            watch.prefix,
            EventCallback(watch),
            range_end=watch.prefix + "~",
            start_revision=watch.revision,
            prev_kv=watch.previous,
        )

    def grant(self, ttl: int) -> int:
        return int(self.client.lease(ttl).id)

    def renew(self, lease: int) -> int:
        return int(etcd3gw.Lease(lease, self.client).refresh())

    def revoke(self, lease: int) -> None:
        etcd3gw.Lease(lease, self.client).revoke()

    def try_lock(self, name: str, ttl: int) -> object | None:
        lock = self.client.lock(name, ttl)
        return lock if lock.acquire() else None

    def unlock(self, lock: Any) -> bool:
        lock.client = self.client
        return bool(lock.release())


etcd3gw.watch._watch = reporting_its_end(etcd3gw.watch._watch)
driver.serve(GatewayConnection)
