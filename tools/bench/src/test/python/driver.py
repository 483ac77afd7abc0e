"""The common part of the Python drivers. DriverProcess.java describes their protocol.

Neither library resumes anything by itself. Like an application, a driver logs in again
when its token is refused, and reopens its watches after an outage. It repeats no other
request.
"""

import os
import sys
import threading
import time
import zlib
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Protocol, TypeVar

T = TypeVar("T")

LOCK_TTL_SECONDS = 3600
LOCK_POLL_SECONDS = 0.2
RENEWAL_SECONDS = 5
MAX_LOG_INS = 3
OUTPUT = threading.RLock()


@dataclass
class Call:
    """Collects a result, and reports it once or, for a stream, after each message."""

    id: str
    count: int = 0
    checksum: int = 0

    def add(self, *fields: bytes) -> None:
        for field in fields:
            self.checksum = zlib.crc32(field, self.checksum)
        self.count += 1

    def report(self) -> None:
        self._reply(f"ok {self.count} {self.checksum}")

    def fail(self, error: object) -> None:
        self._reply("error " + " ".join(describe(error).split())[:200])

    def log(self, error: object) -> None:
        self._reply("goes on after " + describe(error))

    def _reply(self, text: str) -> None:
        with OUTPUT:
            sys.stdout.write(f"{self.id} {text}\n")
            sys.stdout.flush()


@dataclass
class Watch:
    """A watch, which goes on at `revision` if it is opened again."""

    call: Call
    prefix: str
    revision: int
    previous: bool
    ended: bool = False

    def deliver(self, events: Iterable[tuple[int, bytes, bytes, bytes]]) -> None:
        """Takes the revision, key, value and previous value of each event."""
        with OUTPUT:
            for revision, *fields in events:
                self.revision = revision + 1
                self.call.add(*fields)
            if not self.ended:
                self.call.report()

    def end(self, error: object) -> None:
        with OUTPUT:
            self.call.fail(error)
            self.ended = True


class Connection(Protocol):
    """A client of the library, with one token."""

    def put(self, key: str, value: str, lease: int = 0) -> None: ...
    def get(self, key: str) -> bytes: ...
    def list(self, prefix: str, by_value: bool) -> Iterable[tuple[bytes, bytes]]: ...
    def watch(self, watch: Watch) -> None: ...
    def grant(self, ttl: int) -> int: ...
    def renew(self, lease: int) -> int: ...
    def revoke(self, lease: int) -> None: ...
    def try_lock(self, name: str, ttl: int) -> object | None: ...
    def unlock(self, lock: object) -> bool: ...


Connect = Callable[[str, int, str], Connection]


def describe(error: object) -> str:
    """Both libraries keep the server's words out of some of their messages."""
    detail = getattr(error, "detail_text", None) or getattr(error, "__context__", None)
    return f"{error!r} {detail or ''}"


class Application:
    """What an application does with one client."""

    def __init__(self, log_in: Callable[[], Connection]) -> None:
        self.log_in = log_in
        self.connection = log_in()
        self.logging_in = threading.Lock()
        self.opening = threading.Lock()
        self.watches: list[Watch] = []
        self.lock: object = None

    def send(self, request: Callable[[Connection], T]) -> T:
        for _ in range(MAX_LOG_INS):
            used = self.connection
            try:
                return request(used)
            except Exception as error:
                if "invalid auth token" not in describe(error):
                    raise
            with self.logging_in:
                if self.connection is used:
                    self.connection = self.log_in()
        return request(self.connection)

    def execute(self, call: Call, words: list[str]) -> None:
        match words:
            case ["put", key, value]:
                self.send(lambda c: c.put(key, value))
            case ["get", key]:
                call.add(key.encode(), self.send(lambda c: c.get(key)))
            case ["list", prefix, by_value]:
                for pair in self.send(lambda c: c.list(prefix, by_value == "true")):
                    call.add(*pair)
            case ["watch", prefix, revision, previous]:
                watch = Watch(call, prefix, int(revision), previous == "true")
                with self.opening:
                    # Neither library notices a refused watch: a read checks the token.
                    self.send(lambda c: c.list("nothing", False))
                    self.watches.append(watch)
                    self.open(watch)
                return
            case ["lease", key, ttl]:
                call.count = self.send(lambda c: c.grant(int(ttl)))
                self.send(lambda c: c.put(key, "", call.count))
            case ["renew", lease]:
                self.renew(int(lease))
            case ["keepAlive", lease]:
                self.keep_alive(call, int(lease))
            case ["revoke", lease]:
                self.send(lambda c: c.revoke(int(lease)))
            case ["lock", name]:
                self.acquire(name)
            case ["unlock"]:
                if not self.send(lambda c: c.unlock(self.lock)):
                    raise LookupError("the lock was lost")
            case ["recover"]:
                self.connection = self.log_in()
                for watch in self.watches:
                    if watch.ended:
                        self.open(watch)
            case _:
                raise ValueError(f"unknown method {words[0]}")
        call.report()

    def open(self, watch: Watch) -> None:
        watch.ended = False
        self.connection.watch(watch)
        watch.deliver([])

    def renew(self, lease: int) -> None:
        if self.send(lambda c: c.renew(lease)) <= 0:
            raise TimeoutError("the lease has expired")

    def keep_alive(self, call: Call, lease: int) -> None:
        """Renews through outages, until the lease has expired."""
        while True:
            try:
                self.renew(lease)
                call.add()
                call.report()
            except TimeoutError:
                raise
            except Exception as error:
                call.log(error)
            time.sleep(RENEWAL_SECONDS)

    def acquire(self, name: str) -> None:
        while not (lock := self.send(lambda c: c.try_lock(name, LOCK_TTL_SECONDS))):
            time.sleep(LOCK_POLL_SECONDS)
        self.lock = lock


def serve(connect: Connect) -> None:
    """Executes each line of the standard input on a thread of its own."""
    # Hundreds of threads that wake every 5 ms to ask for the GIL would fill all cores.
    sys.setswitchinterval(1)
    applications: dict[str, Application] = {}

    def execute(call_id: str, client: str, *words: str) -> None:
        call = Call(call_id)
        try:
            if words[0] == "connect":
                host, port = words[1].split(",")[0].split(":")
                applications[client] = Application(
                    lambda: connect(host, int(port), words[2])
                )
                call.report()
            else:
                applications[client].execute(call, list(words))
        except Exception as error:
            call.fail(error)

    for line in sys.stdin:
        threading.Thread(target=execute, args=line.split(), daemon=True).start()
    os._exit(0)  # the threads of open watches would keep the process alive
