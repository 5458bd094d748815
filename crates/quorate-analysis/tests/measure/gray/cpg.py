"""Sends a message to a process group of the local Corosync twice a second.

For each that comes back, it prints the monotonic time and the size of the group.
"""

import ctypes
import os
import select
import struct
import time
from ctypes import byref, c_size_t, c_uint32, c_uint64, c_void_p

OK, DISPATCH_ALL, AGREED = 1, 2, 2
INTERVAL = 0.5
Deliver = ctypes.CFUNCTYPE(None, c_uint64, c_void_p, c_uint32, c_uint32, c_void_p, c_size_t)
Change = ctypes.CFUNCTYPE(None, c_uint64, c_void_p, *[c_void_p, c_size_t] * 3)


class Member:
    def __init__(self) -> None:
        self.library = ctypes.CDLL("libcpg.so.4")
        self.handle, self.node, self.descriptor = c_uint64(), c_uint32(), ctypes.c_int()
        self.size, self.waiting = 0, False
        self.callbacks = Deliver(self.deliver), Change(self.change)
        table = (c_void_p * 2)(*(ctypes.cast(each, c_void_p) for each in self.callbacks))
        assert self.library.cpg_initialize(byref(self.handle), table) == OK
        self.library.cpg_local_get(self.handle, byref(self.node))
        self.library.cpg_fd_get(self.handle, byref(self.descriptor))
        while self.library.cpg_join(self.handle, struct.pack("I128s", 3, b"lab")) != OK:
            time.sleep(INTERVAL)

    def deliver(self, _handle: int, _group: int, sender: int, *_: int) -> None:
        if sender == self.node.value:
            self.waiting = False
            os.write(1, f"{time.monotonic():.3f} {self.size}\n".encode())

    def change(self, _handle: int, _group: int, _members: int, size: int, *_: int) -> None:
        self.size = size

    def run(self) -> None:
        text = ctypes.create_string_buffer(64)
        vector = struct.pack("PN", ctypes.addressof(text), len(text))
        while True:
            if not self.waiting:
                self.waiting = self.library.cpg_mcast_joined(self.handle, AGREED, vector, 1) == OK
            due = time.monotonic() + INTERVAL
            while (left := due - time.monotonic()) > 0:
                if select.select([self.descriptor.value], [], [], left)[0]:
                    assert self.library.cpg_dispatch(self.handle, DISPATCH_ALL) == OK


if __name__ == "__main__":
    Member().run()
