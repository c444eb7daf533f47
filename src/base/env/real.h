// SPDX-License-Identifier: Apache-2.0
// The machine itself, part by part; real_env() (env.h) holds all of them. One object of each in a
// process, alive until its end.
//
// Invariants
//   E5  At most one FileLock exists for a file, over all processes and within one, whatever path
//       leads to it: flock(2) keeps other processes out, a list of (device, inode) our own.
//   E6  A forked child never draws the bytes that its parent draws from system_random().
// Threads: any.
#pragma once

#include <cstdint>

#include "base/env/clock.h"
#include "base/env/file_system.h"
#include "base/env/random.h"
#include "base/env/worker.h"

namespace braid::env {

/// POSIX files: pread, pwrite, fdatasync, and fsync of directories.
FileSystem& posix_file_system();
/// CLOCK_REALTIME and CLOCK_MONOTONIC.
Clock& system_clock();
/// OpenSSL's RAND_bytes through a small buffer of each thread. Ends the process if the system has
/// no randomness to give: nothing safe can be done without.
Random& system_random();
/// A thread a job.
Workers& thread_workers();
/// The number by which the system and its operator know this process.
std::uint64_t process_number();
/// The least of the machine's memory, BRAID_MEMORY_MIB, and what the control groups (v1 or v2) and
/// RLIMIT_DATA leave to this process. memory_limit.h divides it.
std::uint64_t memory_bytes();
/// Lowers a memory budget to three quarters of that, unless only the machine limits it.
std::uint64_t within_group_limit(std::uint64_t bytes);
/// Whether these are posix_file_system(), or what its hold() returned.
bool is_real(const FileSystem& files);
/// The least that one of them may have, as the kernel's files say; the most there is if they have
/// no limit.
std::uint64_t group_memory_bytes(FileSystem& files);
/// Their least CPU quota in processors, rounded up; the most there is if they have none.
std::uint64_t group_processors(FileSystem& files);

}  // namespace braid::env
