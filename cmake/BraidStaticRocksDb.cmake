# SPDX-License-Identifier: Apache-2.0
# Sets BRAID_ROCKSDB to what a layer links. A target with the property BRAID_STATIC_ROCKSDB gets the
# static library, if the system has one that links: resolving the symbols of the shared one takes a
# third of the time of a small command. Libraries that read users' input stay shared, so that they
# get the system's security updates.
set(BRAID_ROCKSDB ${ROCKSDB_LIBRARY})
string(REGEX REPLACE "\\.so$" ".a" rocksdb_archive ${ROCKSDB_LIBRARY})
if(NOT CMAKE_BUILD_TYPE STREQUAL Release OR BRAID_SANITIZE OR NOT EXISTS ${rocksdb_archive})
  return()
endif()

# What RocksDB needs depends on how it was built. The linker drops the rest.
set(rocksdb_static ${rocksdb_archive} -Wl,--push-state,--as-needed)
foreach(name IN ITEMS snappy gflags z bz2 lz4 zstd uring numa)
  find_library(BRAID_ROCKSDB_NEEDS_${name} ${name})
  if(BRAID_ROCKSDB_NEEDS_${name})
    list(APPEND rocksdb_static ${BRAID_ROCKSDB_NEEDS_${name}})
  endif()
endforeach()
list(APPEND rocksdb_static -Wl,--pop-state)

include(CheckCXXSourceCompiles)
block()
  set(CMAKE_REQUIRED_QUIET ON)
  set(CMAKE_REQUIRED_INCLUDES ${BRAID_ROCKSDB_HEADERS})
  set(CMAKE_REQUIRED_LIBRARIES ${rocksdb_static} Threads::Threads ${CMAKE_DL_LIBS})
  check_cxx_source_compiles([[
    #include <rocksdb/db.h>
    int main(int, char** names) { return rocksdb::RepairDB(names[0], rocksdb::Options()).ok(); }
  ]] BRAID_HAS_STATIC_ROCKSDB)
endblock()
if(BRAID_HAS_STATIC_ROCKSDB)
  add_library(rocksdb_static INTERFACE IMPORTED GLOBAL)
  target_link_libraries(rocksdb_static INTERFACE ${rocksdb_static})
  set(BRAID_ROCKSDB "$<IF:$<BOOL:$<TARGET_PROPERTY:BRAID_STATIC_ROCKSDB>>,rocksdb_static,${ROCKSDB_LIBRARY}>")
endif()
