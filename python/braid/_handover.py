# SPDX-License-Identifier: Apache-2.0
"""Keeps Python programs from taking a graph while `braid.serve` gives it to a server."""

import contextlib
import fcntl
import os
import pathlib
import stat
import time
from collections.abc import Iterator

from . import errors

POLL_SECONDS = 0.01


def private_folder(graph: str) -> pathlib.Path:
    return pathlib.Path(graph, f"serve-{os.geteuid()}")


def _lock(descriptor: int, kind: int, seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while True:
        with contextlib.suppress(BlockingIOError):
            fcntl.flock(descriptor, kind | fcntl.LOCK_NB)
            return True
        if time.monotonic() >= deadline:
            return False
        time.sleep(POLL_SECONDS)


@contextlib.contextmanager
def _lock_file(graph: str, flags: int) -> Iterator[int]:
    descriptor = os.open(private_folder(graph) / "lock", os.O_RDWR | flags, 0o600)
    try:
        yield descriptor
    finally:
        fcntl.flock(descriptor, fcntl.LOCK_UN)  # closing would leave the lock to a forked child
        os.close(descriptor)


def wait_for_handover(graph: str, seconds: float) -> None:
    """Returns when no server of this user is starting or stopping, or after `seconds`."""
    with contextlib.suppress(OSError, ValueError), _lock_file(graph, 0) as descriptor:
        _lock(descriptor, fcntl.LOCK_SH, seconds)


def make_private_folder(graph: str) -> None:
    folder = private_folder(graph)
    try:
        with contextlib.suppress(FileExistsError):
            folder.mkdir(0o700)
        status = folder.lstat()
    except OSError as error:
        raise errors.DeniedError(f"cannot create the folder for the tokens: {error.strerror}",
                                 path=str(folder)) from error
    if (not stat.S_ISDIR(status.st_mode) or status.st_uid != os.geteuid()
            or status.st_mode & 0o077):
        raise errors.DeniedError(
            "the folder for the tokens is not private", path=str(folder),
            remedy="remove it, or move the graph to a file system with permissions")


@contextlib.contextmanager
def handover(graph: str, seconds: float) -> Iterator[None]:
    """Is held, by one thread of all processes, while a server starts or stops."""
    with _lock_file(graph, os.O_CREAT) as descriptor:
        if not _lock(descriptor, fcntl.LOCK_EX, seconds):
            raise errors.LockedError("another caller is starting or stopping the graph's server",
                                     remedy="try again, or raise wait")
        yield
