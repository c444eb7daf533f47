# SPDX-License-Identifier: Apache-2.0
# How every target is compiled and linked.

# ccache and mold are used where they are installed, unless a launcher or a linker is already chosen.
if(NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
  find_program(BRAID_CCACHE ccache)
  # The compilers run faster if malloc() uses huge pages.
  set(CMAKE_CXX_COMPILER_LAUNCHER env GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864)
  if(BRAID_CCACHE)
    if(PROJECT_IS_TOP_LEVEL)
      include(BraidCompilerCache)
      list(APPEND CMAKE_CXX_COMPILER_LAUNCHER ${braid_cache_settings})
    endif()
    list(APPEND CMAKE_CXX_COMPILER_LAUNCHER ${BRAID_CCACHE})
  endif()
endif()
if(NOT CMAKE_EXE_LINKER_FLAGS MATCHES "-fuse-ld=|--ld-path=" AND NOT CMAKE_LINKER_TYPE)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=mold BRAID_HAS_MOLD)
  if(BRAID_HAS_MOLD)
    # With threads, mold 1.10 can fail to find the symbols of an archive, though rarely.
    string(APPEND CMAKE_EXE_LINKER_FLAGS " -fuse-ld=mold -Wl,--no-threads")
  endif()
endif()

# A compiler needs up to 3 GiB for a group of sources, so Ninja starts no more than fit.
if(PROJECT_IS_TOP_LEVEL AND NOT DEFINED CMAKE_JOB_POOL_COMPILE)
  cmake_host_system_information(RESULT memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
  math(EXPR compilers "(${memory_mib} + 1280) / 3072")
  if(compilers LESS 1)
    set(compilers 1)
  endif()
  set_property(GLOBAL APPEND PROPERTY JOB_POOLS braid_compilers=${compilers})
  set(CMAKE_JOB_POOL_COMPILE braid_compilers)
endif()

# One interface target carries the warnings and the instrumentation.
add_library(braid_options INTERFACE)
target_compile_options(braid_options INTERFACE -Wall -Wextra -Wpedantic -Wshadow -Wconversion)
# The layers are also linked into the shared library and the Python module, which export none of them.
target_compile_options(braid_options INTERFACE -fPIC -fno-semantic-interposition -fvisibility-inlines-hidden)
if(NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|amd64|AMD64)$")
  # Fused multiply-add rounds once, so distances and scores would differ from those of x86-64.
  target_compile_options(braid_options INTERFACE -ffp-contract=off)
endif()
if(BRAID_WERROR)
  target_compile_options(braid_options INTERFACE -Werror)
endif()
if(NOT CMAKE_CXX_FLAGS MATCHES "-fomit-frame-pointer")
  target_compile_options(braid_options INTERFACE -fno-omit-frame-pointer)  # for profilers
endif()
if(CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  # Clang blames std::stable_sort for a deprecated function inside g++ 12's own library; g++ itself
  # still reports what we use ourselves.
  target_compile_options(braid_options INTERFACE -Wthread-safety -Wno-deprecated-declarations)
else()
  # g++ 12 sees an overlap in every optimised `"text" + std::string` (GCC bug 105651).
  target_compile_options(braid_options INTERFACE -Wno-restrict)
  # g++ reports the contents of a checked std::optional or Result as uninitialised, depending on
  # what it inlines, and so on which files share a unit.
  target_compile_options(braid_options INTERFACE -Wno-maybe-uninitialized)
endif()
if(BRAID_SANITIZE)
  string(REPLACE ";" "," braid_sanitize "${BRAID_SANITIZE}")
  # Of debug information, reports need the lines alone.
  target_compile_options(braid_options INTERFACE
    -fsanitize=${braid_sanitize} -fno-sanitize-recover=all -gline-tables-only)
  target_link_options(braid_options INTERFACE -fsanitize=${braid_sanitize})
  if(CMAKE_BUILD_TYPE STREQUAL Debug AND CMAKE_CXX_COMPILER_ID STREQUAL Clang AND address IN_LIST BRAID_SANITIZE)
    # This build is meant to compile quickly.
    # ccache hashes the list's path and not its text, so the path is relative and holds a digest.
    file(SHA1 ${CMAKE_CURRENT_LIST_DIR}/sanitizer_ignorelist.txt digest)
    set(ignorelist ignorelist_${digest}.txt)
    configure_file(${CMAKE_CURRENT_LIST_DIR}/sanitizer_ignorelist.txt ${CMAKE_BINARY_DIR}/${ignorelist} COPYONLY)
    if(NOT CMAKE_GENERATOR STREQUAL Ninja)  # others compile in each target's folder
      string(PREPEND ignorelist ${CMAKE_BINARY_DIR}/)
    endif()
    target_compile_options(braid_options INTERFACE -fsanitize-address-outline-instrumentation
      -fsanitize-ignorelist=${ignorelist})
  endif()
  if(thread IN_LIST BRAID_SANITIZE)
    # mold 1.10 exports what a library refers to, whatever the script says.
    string(APPEND CMAKE_EXE_LINKER_FLAGS
      " -fuse-ld=gold -Wl,--version-script=${CMAKE_CURRENT_LIST_DIR}/tsan_symbols.map")
  endif()
endif()
if(BRAID_COVERAGE)
  target_compile_options(braid_options INTERFACE -fprofile-instr-generate -fcoverage-mapping)
  target_link_options(braid_options INTERFACE -fprofile-instr-generate)
endif()
if(BRAID_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # g++ treats an included source file as a header, and warns of its anonymous namespaces.
  target_compile_options(braid_options INTERFACE -Wno-subobject-linkage)
  # By default it collects its garbage from 128 MiB on, which costs up to a tenth of its time.
  target_compile_options(braid_options INTERFACE --param=ggc-min-heapsize=1000000)
endif()
