"""How much this machine can do at once."""

import os

COMPILER_BYTES = 1_700_000_000


def cores():
    return len(os.sched_getaffinity(0))


def compilers():
    """One for each core, as far as the memory allows."""
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    return max(1, min(cores(), memory // COMPILER_BYTES))
