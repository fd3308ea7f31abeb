"""`without_setgid.py COMMAND...` runs a command that may not set the setuid or setgid bit, as under systemd's RestrictSUIDSGID."""

import ctypes
import errno
import os
import stat
import sys

ALLOW, FAIL_WITH, MASKED_EQUAL = 0x7FFF0000, 0x00050000, 7  # from seccomp.h


class Comparison(ctypes.Structure):
    _fields_ = [("argument", ctypes.c_uint), ("operator", ctypes.c_int), ("mask", ctypes.c_uint64), ("value", ctypes.c_uint64)]


def main():
    seccomp = ctypes.CDLL("libseccomp.so.2")
    seccomp.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(seccomp.seccomp_init(ALLOW))
    for call, mode_argument in ((b"chmod", 1), (b"fchmod", 1), (b"fchmodat", 2)):
        for bit in (stat.S_ISUID, stat.S_ISGID):
            if seccomp.seccomp_rule_add_array(rules, FAIL_WITH | errno.EPERM, seccomp.seccomp_syscall_resolve_name(call), 1,
                                              ctypes.byref(Comparison(mode_argument, MASKED_EQUAL, bit, bit))) != 0:
                sys.exit(f"cannot add a seccomp rule for {call.decode()}")
    if seccomp.seccomp_load(rules) != 0:
        sys.exit("cannot load the seccomp filter")
    os.execv(sys.argv[1], sys.argv[1:])


if __name__ == "__main__":
    main()
