# SPDX-License-Identifier: Apache-2.0
# What a program has and the library has not: its allocator, archives in place of shared libraries,
# and the layout of its code. Who links the library chooses these; sanitizers bring their allocator.
if(NOT (BRAID_SANITIZE OR BRAID_FUZZ OR BRAID_COVERAGE))
  find_library(JEMALLOC_LIBRARY jemalloc REQUIRED)
  find_library(JEMALLOC_ARCHIVE libjemalloc_pic.a REQUIRED)
  # A shared library takes up to 7 ms of each start. An archive before it on the command line wins with
  # mold and lld; other linkers take the shared one. The last seven are what the others need.
  foreach(name IN ITEMS rocksdb edit crypto re2 xxhash utf8proc snappy bz2 gflags zstd lz4 z tinfo)
    find_library(BRAID_ARCHIVE_${name} lib${name}.a REQUIRED)
    list(APPEND BRAID_ARCHIVES ${BRAID_ARCHIVE_${name}})
  endforeach()
  # libedit needs it. Its archive has two versions of one symbol, which BOLT refuses.
  find_library(BSD_LIBRARY bsd REQUIRED)
endif()

if(BRAID_LAYOUT AND (CMAKE_CROSSCOMPILING OR NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64))
  message(STATUS "Programs stay as they are linked: laying out is tried on x86-64 only, and runs them")
  set(BRAID_LAYOUT OFF)
endif()
if(BRAID_LAYOUT)
  # BOLT cannot read the table of calls that mold 1.10 writes. g++ finds lld by its folder alone.
  find_program(BRAID_LLD ld.lld-22 REQUIRED)
  file(REAL_PATH ${BRAID_LLD} BRAID_LLD_FOLDER)
  cmake_path(GET BRAID_LLD_FOLDER PARENT_PATH BRAID_LLD_FOLDER)
  # BOLT wants functions in one piece, and splits them itself.
  target_compile_options(braid_options INTERFACE
    $<$<CXX_COMPILER_ID:GNU>:-fno-reorder-blocks-and-partition>)
endif()

# braid_program(NAME): with the allocator and the archives.
function(braid_program name)
  if(JEMALLOC_ARCHIVE)
    target_sources(${name} PRIVATE ${PROJECT_SOURCE_DIR}/src/cli/allocator.cc)
    target_link_options(${name} PRIVATE -Wl,--as-needed ${BRAID_ARCHIVES})
    target_link_libraries(${name} PRIVATE ${BSD_LIBRARY})
    target_link_libraries(${name} PRIVATE "$<LINK_LIBRARY:WHOLE_ARCHIVE,${JEMALLOC_ARCHIVE}>")
  endif()
endfunction()

# braid_lay_out(NAME COMMAND…): after each link, the code is ordered by what COMMAND runs of it
# (tools/braid-lay-out). Tests, certification and installation see the rewritten program only.
function(braid_lay_out name)
  if(NOT BRAID_LAYOUT)
    return()
  endif()
  set(tool ${PROJECT_SOURCE_DIR}/tools/braid-lay-out)
  target_link_options(${name} PRIVATE -fuse-ld=lld -B${BRAID_LLD_FOLDER} LINKER:--emit-relocs)
  set_property(TARGET ${name} APPEND PROPERTY LINK_DEPENDS ${tool})
  add_custom_command(TARGET ${name} POST_BUILD
    COMMAND ${tool} $<TARGET_FILE:${name}> timeout --foreground 600 ${ARGN} VERBATIM)
endfunction()
