"""deny_calls.py ERRNO CALL,CALL COMMAND...: runs a command for which these system calls fail.

The seccomp filter also applies to all that the command starts."""

import ctypes
import errno
import os
import sys

ALLOW, FAIL_WITH = 0x7FFF0000, 0x00050000


def deny(calls: list[str], reason: int) -> None:
    seccomp, libc = ctypes.CDLL("libseccomp.so.2"), ctypes.CDLL(None, use_errno=True)
    seccomp.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(seccomp.seccomp_init(ALLOW))
    numbers = [seccomp.seccomp_syscall_resolve_name(call.encode()) for call in calls]
    for number in numbers:
        assert seccomp.seccomp_rule_add_array(rules, FAIL_WITH | reason, number, 0, None) == 0
    assert seccomp.seccomp_load(rules) == 0
    for number in numbers:
        assert libc.syscall(number, -1, 0, 0, 0) == -1 and ctypes.get_errno() == reason


if __name__ == "__main__":
    deny(sys.argv[2].split(","), getattr(errno, sys.argv[1]))
    os.execv(sys.argv[3], sys.argv[3:])
