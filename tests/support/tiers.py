# SPDX-License-Identifier: Apache-2.0
"""What a test leaves to the extended tier. Only BRAID_TIER=first makes a test smaller."""

import os

FIRST = os.environ.get("BRAID_TIER") == "first"


def sized(first, full):
    """A size, a number of seeds or a list of variants. Both values cross the same thresholds."""
    return first if FIRST else full


def extended(test):
    """Decorates a test method or class that the first tier omits, without counting as a skip."""
    return None if FIRST else test
