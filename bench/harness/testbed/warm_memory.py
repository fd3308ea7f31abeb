"""Memory for the hosts' copies that costs no more to write than on a real machine."""

import mmap
import os

_HUGE_PAGE = 2 << 20


class WarmMemory:
    """A virtual machine may return free memory to its hypervisor within seconds. The next write to such a page then takes several times
    as long, and is charged to the thread that writes. So this touches the memory before a run, holds it, and frees it as fast as the
    hosts receive data: the kernel hands out first what was freed last."""

    def __init__(self, size: int) -> None:
        free = os.sysconf("SC_AVPHYS_PAGES") * mmap.PAGESIZE
        self._memory = mmap.mmap(-1, max(min(size, free * 3 // 4), _HUGE_PAGE), flags=mmap.MAP_PRIVATE)
        self._memory.madvise(mmap.MADV_DONTFORK)
        self._memory.madvise(mmap.MADV_HUGEPAGE)
        for offset in range(0, len(self._memory), mmap.PAGESIZE):
            self._memory[offset] = 1
        self._freed = 0

    def free_up_to(self, received: int) -> None:
        """`received`: the bytes that all hosts have received so far."""
        end = min(received, len(self._memory)) // _HUGE_PAGE * _HUGE_PAGE
        if end > self._freed:
            self._memory.madvise(mmap.MADV_DONTNEED, self._freed, end - self._freed)
            self._freed = end

    def close(self) -> None:
        self._memory.close()
