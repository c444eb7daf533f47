# SPDX-License-Identifier: Apache-2.0
"""A Cyclone DDS publisher. Its types come from idlc, so it shares no layout with the bridge."""

import ctypes
import pathlib
import subprocess

FIELDS = {"String": ctypes.c_char_p, "Bool": ctypes.c_bool, "Int32": ctypes.c_int32,
          "Int64": ctypes.c_int64, "Float32": ctypes.c_float, "Float64": ctypes.c_double}
KEEP_ALL = TRANSIENT_LOCAL = 1
UNLIMITED = -1


def load(folder):
    """Returns a library with the types and the DDS functions."""
    for command in (["idlc", "-t", pathlib.Path(__file__).resolve().with_name("messages.idl")],
                    ["cc", "-shared", "-fPIC", "messages.c", "-o", "messages.so",
                     "-Wl,--no-as-needed", "-lddsc"]):
        subprocess.run(command, cwd=folder, check=True)
    dds = ctypes.CDLL(f"{folder}/messages.so")
    dds.dds_create_qos.restype = ctypes.c_void_p
    return dds


def checked(result):
    assert result >= 0, f"DDS error {result}"
    return result


class Publisher:
    """Publishes on /robot/log, and retains every message."""

    def __init__(self, dds, kind, is_reliable):
        self.dds, self.field = dds, FIELDS[kind]
        self.participant = checked(dds.dds_create_participant(0, None, None))
        descriptor = ctypes.c_char.in_dll(dds, f"std_msgs_msg_dds__{kind}__desc")
        topic = checked(dds.dds_create_topic(self.participant, ctypes.byref(descriptor),
                                             b"rt/robot/log", None, None))
        qos = ctypes.c_void_p(dds.dds_create_qos())
        dds.dds_qset_reliability(qos, int(is_reliable), ctypes.c_int64(120 * 10**9))
        dds.dds_qset_history(qos, KEEP_ALL, 0)
        dds.dds_qset_durability(qos, TRANSIENT_LOCAL)
        dds.dds_qset_durability_service(qos, ctypes.c_int64(0), KEEP_ALL, 0, *[UNLIMITED] * 3)
        self.writer = checked(dds.dds_create_writer(self.participant, topic, qos, None))
        dds.dds_delete_qos(qos)

    def publish(self, *messages):
        for data in messages:
            sample = self.field(data.encode() if isinstance(data, str) else data)
            checked(self.dds.dds_write(self.writer, ctypes.byref(sample)))

    def wait_for_acknowledgements(self):
        checked(self.dds.dds_wait_for_acks(self.writer, ctypes.c_int64(120 * 10**9)))

    def close(self):
        self.dds.dds_delete(self.participant)
