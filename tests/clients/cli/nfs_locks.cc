// SPDX-License-Identifier: Apache-2.0
// A preloaded library that gives flock(2) the meaning it has on NFS: a byte-range lock of the whole
// file. The process aborts if it asks for an exclusive lock without write access.
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>

extern "C" __attribute__((visibility("default"))) int nfs_flock(int file,
                                                                int operation) __asm__("flock");

int nfs_flock(int file, int operation) {
  struct flock all = {};
  all.l_type = F_UNLCK;
  if ((operation & LOCK_SH) != 0) all.l_type = F_RDLCK;
  if ((operation & LOCK_EX) != 0) all.l_type = F_WRLCK;
  const int status = ::fcntl(file, (operation & LOCK_NB) != 0 ? F_OFD_SETLK : F_OFD_SETLKW, &all);
  if (status != 0 && errno == EBADF) std::abort();
  return status;
}
