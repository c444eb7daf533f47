// SPDX-License-Identifier: Apache-2.0
// `new` and `delete` of the soak build alone (docs/decisions/0025-*.md). From a process's second
// thread on, RocksDB's, the slabs are left as they are and everything comes from malloc().
// RocksDB needs that: it asks malloc_usable_size() about what it has from `new`.
#include <cstdlib>
#include <new>
#include <sys/single_threaded.h>

#include "sim/slabs.h"

namespace {

constinit braid::sim::Slabs<2048> slabs;

}  // namespace

void* operator new(std::size_t bytes) {
  if (__libc_single_threaded) {
    if (void* const object = slabs.allocate(bytes)) return object;
  }
  if (void* const object = std::malloc(bytes)) return object;
  throw std::bad_alloc();
}

void operator delete(void* object) noexcept {
  if (!slabs.owns(object)) return std::free(object);
  if (__libc_single_threaded) slabs.deallocate(object);
}

void operator delete(void* object, std::size_t /*bytes*/) noexcept { operator delete(object); }

// The other forms (arrays, aligned, nothrow) need no replacement: they either call those above or
// give what malloc() gives, which `delete` above can free. Their own `delete` gets only what they
// gave.
