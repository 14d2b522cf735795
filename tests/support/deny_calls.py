"""deny_calls.py ERRNO CALL,CALL COMMAND...: runs a command for which these system calls fail.

CALL=NUMBER fails only if that number is its first argument. The seccomp filter also applies to all
that the command starts."""

import ctypes
import errno
import os
import sys

ALLOW, FAIL_WITH, EQUALS = 0x7FFF0000, 0x00050000, 4


class Comparison(ctypes.Structure):
    """libseccomp's scmp_arg_cmp."""

    _fields_ = (
        ("argument", ctypes.c_uint),
        ("operator", ctypes.c_int),
        ("value", ctypes.c_uint64),
        ("second_value", ctypes.c_uint64),
    )


def deny(calls: list[str], reason: int) -> None:
    seccomp, libc = ctypes.CDLL("libseccomp.so.2"), ctypes.CDLL(None, use_errno=True)
    seccomp.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(seccomp.seccomp_init(ALLOW))
    denied = []
    for name, _, first in (call.partition("=") for call in calls):
        number, value = seccomp.seccomp_syscall_resolve_name(name.encode()), int(first or -1)
        only_if = (1, ctypes.byref(Comparison(0, EQUALS, value))) if first else (0, None)
        assert seccomp.seccomp_rule_add_array(rules, FAIL_WITH | reason, number, *only_if) == 0
        denied.append((number, value))
    assert seccomp.seccomp_load(rules) == 0
    for number, value in denied:
        assert libc.syscall(number, value, 0, 0, 0) == -1 and ctypes.get_errno() == reason


if __name__ == "__main__":
    deny(sys.argv[2].split(","), getattr(errno, sys.argv[1]))
    os.execv(sys.argv[3], sys.argv[3:])
