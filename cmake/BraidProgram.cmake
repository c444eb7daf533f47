# SPDX-License-Identifier: Apache-2.0
# Options that apply to Braid's programs and not to the library: jemalloc, static linking and BOLT
# (docs/decisions/0019-jemalloc-and-static-linking-are-options.md, 0023-bolt-is-an-option.md).
if(BRAID_JEMALLOC)
  if(BRAID_SANITIZE)
    message(FATAL_ERROR "BRAID_JEMALLOC cannot be combined with a sanitizer, which has its own allocator")
  endif()
  find_library(JEMALLOC_LIBRARY jemalloc REQUIRED)
endif()

if(BRAID_STATIC)
  # mold and lld prefer a static library that comes first on the command line to a later shared one.
  if(NOT CMAKE_EXE_LINKER_FLAGS MATCHES "mold|lld" AND NOT CMAKE_LINKER_TYPE MATCHES "MOLD|LLD")
    message(FATAL_ERROR "BRAID_STATIC needs the linker mold or lld")
  endif()
  # The last seven are dependencies of the others.
  foreach(name IN ITEMS rocksdb expat edit ssl crypto re2 xxhash utf8proc lzma snappy bz2 gflags zstd lz4 z tinfo yaml-cpp)
    find_library(BRAID_ARCHIVE_${name} lib${name}.a REQUIRED)
    list(APPEND BRAID_ARCHIVES ${BRAID_ARCHIVE_${name}})
  endforeach()
  # libedit needs it. It stays shared: its static library has two versions of one symbol.
  find_library(BSD_LIBRARY bsd REQUIRED)
  if(BRAID_JEMALLOC)
    find_library(JEMALLOC_ARCHIVE libjemalloc_pic.a REQUIRED)
  endif()
endif()

if(BRAID_LAYOUT)
  if(CMAKE_CROSSCOMPILING OR NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    message(FATAL_ERROR "BRAID_LAYOUT needs a native build on x86-64")
  endif()
  # BOLT cannot read the PLT that mold 1.10 writes. g++ finds lld only by its folder.
  find_program(BRAID_LLD ld.lld-22 REQUIRED)
  file(REAL_PATH ${BRAID_LLD} BRAID_LLD_FOLDER)
  cmake_path(GET BRAID_LLD_FOLDER PARENT_PATH BRAID_LLD_FOLDER)
  # BOLT needs each function in one piece, and splits them itself.
  target_compile_options(braid_options INTERFACE
    $<$<CXX_COMPILER_ID:GNU>:-fno-reorder-blocks-and-partition>)
endif()

# braid_program(NAME): applies BRAID_STATIC and BRAID_JEMALLOC to a program.
function(braid_program name)
  if(BRAID_STATIC)
    target_link_options(${name} PRIVATE -Wl,--as-needed ${BRAID_ARCHIVES})
    target_link_libraries(${name} PRIVATE ${BSD_LIBRARY})
  endif()
  if(BRAID_JEMALLOC)
    target_sources(${name} PRIVATE ${PROJECT_SOURCE_DIR}/src/clients/cli/allocator.cc)
    if(BRAID_STATIC)
      target_link_libraries(${name} PRIVATE "$<LINK_LIBRARY:WHOLE_ARCHIVE,${JEMALLOC_ARCHIVE}>")
    else()
      target_link_libraries(${name} PRIVATE ${JEMALLOC_LIBRARY})
    endif()
  endif()
endfunction()

# braid_lay_out(NAME TRAINING): with BRAID_LAYOUT, optimises the program after each link, with a
# profile from the script TRAINING.
function(braid_lay_out name training)
  if(NOT BRAID_LAYOUT)
    return()
  endif()
  set(tool ${PROJECT_SOURCE_DIR}/tools/braid-lay-out)
  target_link_options(${name} PRIVATE -fuse-ld=lld -B${BRAID_LLD_FOLDER} LINKER:--emit-relocs)
  set_property(TARGET ${name} APPEND PROPERTY LINK_DEPENDS ${tool} ${training})
  add_custom_command(TARGET ${name} POST_BUILD
    COMMAND ${tool} $<TARGET_FILE:${name}> timeout --foreground 600 ${training} VERBATIM)
endfunction()
