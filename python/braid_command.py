# SPDX-License-Identifier: Apache-2.0
"""The wheel's `braid` command. It is outside the package so that it does not load the extension."""

import os
import signal
import sys


def main() -> None:
    """Replaces this process with the bundled program."""
    program = os.path.join(os.path.dirname(__file__), "braid", "bin", "braid")
    # Python ignores these signals, and the program would inherit that.
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
    os.execv(program, [program, *sys.argv[1:]])
