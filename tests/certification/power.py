# SPDX-License-Identifier: Apache-2.0
"""A power cut: the process dies, and the disk keeps what had been synced to it.

The graph is on a file system in a file. A copy of that file, made right after the kill, has what
reached the device and nothing of the system's cache. It is mounted in the other's place.
"""

import os
import shutil
import subprocess

import crashes
from arena import Arena
from program import Failed
from tracing import KILL, LIE, Missed

DISK_BYTES = 512 << 20
LYING_SYNC = "lying sync"


def call(*command):
    """Runs a tool of the machine; gives what it says if it fails."""
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    return (done.stderr.strip() or "failed") if done.returncode != 0 else None


class PoweredArena(Arena):
    """An arena on a disk of its own."""

    def __init__(self, program, folder):
        self.image, self.disk = folder / "disk.img", folder / "disk"
        self.disk.mkdir()
        with open(self.image, "wb") as file:
            file.truncate(DISK_BYTES)
        self.why_not = call("mkfs.ext4", "-q", "-F", self.image) or self.mount()
        if not self.why_not:
            try:
                super().__init__(program, self.disk, folder / "answer")
            except BaseException:
                self.close()
                raise

    def mount(self):
        return call("mount", "-o", "loop,commit=300", self.image, self.disk)

    def close(self):
        call("umount", self.disk)

    def fresh(self, family):
        super().fresh(family)
        call("sync", "-f", self.disk)

    def cut_power(self):
        copy = self.image.with_suffix(".cut")
        call("cp", "--sparse=always", self.image, copy)
        failed = call("umount", self.disk)
        os.replace(copy, self.image)
        failed = failed or self.mount()
        if failed:
            raise RuntimeError(f"the disk does not come back: {failed}")


def powered(arena):
    """The arena's neighbour on a disk, made when first needed."""
    if arena.powered is None:
        folder = arena.folder / "powered"
        folder.mkdir()
        arena.powered = PoweredArena(arena.program, folder)
    return arena.powered


def why_not(arena):
    """The reason why this machine cannot do it: it takes root and loop devices."""
    if os.geteuid() != 0 or not shutil.which("mkfs.ext4"):
        return "needs root and mkfs.ext4"
    return powered(arena).why_not and "no file system can be mounted here"


def points(arena, family):
    return [(LYING_SYNC, None)] * (family.name == "insert_nodes") + crashes.kills(
        powered(arena), family)


def judge(arena, family, index):
    arena = powered(arena)
    calls = arena.trace(family)
    visible = crashes.becomes_visible(calls, family)
    synced = crashes.next_sync(calls, family, visible)
    if index is None:
        return judge_lie(arena, family, visible)
    arena.strike(family, index, KILL)
    arena.cut_power()
    if calls[index].thread != calls[visible - 1].thread or visible <= index <= synced:
        return arena.settle(family)
    return arena.settle(family, landed=index > synced)


def judge_lie(arena, family, visible):
    """A disk that says synced and is not loses what was answered: that must be seen, if not by
    Braid, whose state may prove that the log has lost its end."""
    calls = arena.trace(family)  # sync_file_range alone would take the group to this disk
    thread = calls[visible - 1].thread
    first = crashes.index_of(calls, lambda c: "sync" in c.kind and c.thread == thread, visible)
    arena.strike(family, first, LIE)
    arena.cut_power()
    try:
        arena.settle(family)
    except Failed as failed:
        if failed.name == "answered" or "has lost its end" in str(failed):
            return "red"
        raise
    raise Missed("somebody else synced all disks meanwhile")
