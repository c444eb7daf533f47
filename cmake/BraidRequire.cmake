# SPDX-License-Identifier: Apache-2.0
# Finds build dependencies, and reports the Debian packages of all missing ones in one message.
set(braid_missing_packages "")
set(braid_required_packages "")
set(braid_missing_versions "")

macro(braid_require variable debian_package)
  list(APPEND braid_required_packages ${debian_package})
  if(NOT ${variable})
    list(APPEND braid_missing_packages ${debian_package})
  endif()
endmacro()

# Names the least VERSION of NAME in the report, unless the VARIABLE is true.
macro(braid_note_version variable name version)
  if(NOT ${variable} AND "${version}" MATCHES "^[0-9]")
    list(APPEND braid_missing_versions "${name} ${version}")
  endif()
endmacro()

# Further arguments go to find_package.
macro(braid_require_package name debian_package)
  find_package(${name} ${ARGN} QUIET)
  braid_require(${name}_FOUND ${debian_package})
  string(REGEX MATCH "^[0-9.]+" least_version "${ARGN}")
  braid_note_version(${name}_FOUND ${name} "${least_version}")
endmacro()

# Defines the target PkgConfig::NAME.
macro(braid_require_module name module debian_package)
  if(PkgConfig_FOUND)
    pkg_check_modules(${name} QUIET IMPORTED_TARGET ${module})
  endif()
  braid_require(${name}_FOUND ${debian_package})
  if("${module}" MATCHES "(.*)>=(.*)")
    set(least_version ${CMAKE_MATCH_2})
    braid_note_version(${name}_FOUND ${name} ${least_version})
  endif()
endmacro()

# KIND is library, path or program.
macro(braid_require_file kind variable name debian_package)
  cmake_language(CALL find_${kind} ${variable} ${name})
  braid_require(${variable} ${debian_package})
endmacro()

# Sets BRAID_ROCKSDB_VERSION. RocksDB's own CMake package asks for libraries that Braid does not use.
macro(braid_require_rocksdb least_version debian_package)
  find_library(ROCKSDB_LIBRARY rocksdb)
  find_path(BRAID_ROCKSDB_HEADERS rocksdb/version.h)
  set(has_rocksdb OFF)
  if(ROCKSDB_LIBRARY AND EXISTS ${BRAID_ROCKSDB_HEADERS}/rocksdb/version.h)
    file(STRINGS ${BRAID_ROCKSDB_HEADERS}/rocksdb/version.h BRAID_ROCKSDB_VERSION
      REGEX "^#define ROCKSDB_(MAJOR|MINOR) ")
    list(TRANSFORM BRAID_ROCKSDB_VERSION REPLACE "[^0-9]" "")
    list(JOIN BRAID_ROCKSDB_VERSION . BRAID_ROCKSDB_VERSION)
    if(BRAID_ROCKSDB_VERSION VERSION_GREATER_EQUAL ${least_version})
      set(has_rocksdb ON)
    endif()
  endif()
  braid_require(has_rocksdb ${debian_package})
  braid_note_version(has_rocksdb RocksDB ${least_version})
endmacro()

function(braid_report_missing)
  if(braid_missing_packages)
    list(JOIN braid_missing_packages " " names)
    list(JOIN braid_missing_versions ", " versions)
    if(versions)
      set(versions "Braid needs at least these versions, which Debian 12 has:\n  ${versions}\n")
    endif()
    message(FATAL_ERROR "Build dependencies of Braid are missing or too old. On Debian, run:\n"
      "  sudo apt-get install --no-install-recommends ${names}\n"
      "${versions}For other systems, see docs/user/start/install.md.")
  endif()
endfunction()

# Call after project(). These would otherwise fail minutes into the build.
function(braid_require_platform)
  set(elsewhere "Build it for x86-64 or ARM64 on Debian 12 or 13, for example in a container, "
    "a virtual machine or WSL 2.")
  if(NOT CMAKE_SYSTEM_NAME STREQUAL Linux)
    message(FATAL_ERROR "Braid needs Linux, not ${CMAKE_SYSTEM_NAME}. " ${elsewhere})
  endif()
  if(NOT CMAKE_SIZEOF_VOID_P EQUAL 8 OR CMAKE_CXX_BYTE_ORDER STREQUAL BIG_ENDIAN)
    message(FATAL_ERROR "Braid needs a 64-bit little-endian processor. " ${elsewhere})
  endif()

  set(least_GNU 12)
  set(least_Clang 16)
  set(least ${least_${CMAKE_CXX_COMPILER_ID}})
  if(least AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS least)
    message(FATAL_ERROR "Braid needs g++ ${least_GNU} or clang ${least_Clang}, or a later one. "
      "${CMAKE_CXX_COMPILER} is version ${CMAKE_CXX_COMPILER_VERSION}. Install a newer compiler, "
      "and configure a new build directory with it, as in:\n  CXX=g++-${least_GNU} cmake --fresh ...")
  endif()

  include(CheckCXXSourceCompiles)
  set(CMAKE_REQUIRED_QUIET ON)
  check_cxx_source_compiles("static_assert(__LDBL_MANT_DIG__ >= 64); int main() {}"
    BRAID_HAS_LONG_DOUBLE)
  if(NOT BRAID_HAS_LONG_DOUBLE)
    unset(BRAID_HAS_LONG_DOUBLE CACHE)  # so that other flags are tried
    message(FATAL_ERROR "Braid needs a long double that holds every 64-bit integer. "
      "Remove -mlong-double-64 from the compiler's flags if it is there. " ${elsewhere})
  endif()
endfunction()

# Call before project(), which fails without naming a package.
function(braid_require_compiler)
  if(NOT CMAKE_CXX_COMPILER AND NOT CMAKE_TOOLCHAIN_FILE AND NOT DEFINED ENV{CMAKE_TOOLCHAIN_FILE})
    separate_arguments(chosen UNIX_COMMAND "$ENV{CXX}")
    find_program(braid_compiler NAMES ${chosen} c++ g++ clang++ NO_CACHE)
    braid_require(braid_compiler g++)
    braid_report_missing()
  endif()
endfunction()
