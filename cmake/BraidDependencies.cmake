# SPDX-License-Identifier: Apache-2.0
# The system's libraries (tools/setup installs them on Debian). Each is linked by the layer that needs it.
find_package(Threads REQUIRED)
find_package(fmt REQUIRED)
find_package(Boost 1.74 CONFIG REQUIRED)  # headers only
find_package(OpenSSL REQUIRED COMPONENTS Crypto SSL)
find_package(PkgConfig REQUIRED)
pkg_check_modules(curl REQUIRED libcurl>=7.85)  # headers only: it is loaded at run time
pkg_check_modules(libpq REQUIRED libpq)  # headers only: it is loaded at run time
pkg_check_modules(expat REQUIRED IMPORTED_TARGET expat)
pkg_check_modules(xxhash REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(re2 REQUIRED IMPORTED_TARGET re2)
pkg_check_modules(simdjson REQUIRED IMPORTED_TARGET simdjson)
pkg_check_modules(lz4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(zstd REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(zlib REQUIRED IMPORTED_TARGET zlib)
pkg_check_modules(lzma REQUIRED IMPORTED_TARGET liblzma)
find_library(BZ2_LIBRARY bz2 REQUIRED)
pkg_check_modules(utf8proc REQUIRED IMPORTED_TARGET libutf8proc)
pkg_check_modules(libedit REQUIRED IMPORTED_TARGET libedit)
pkg_check_modules(yaml REQUIRED IMPORTED_TARGET yaml-cpp)
find_program(FLATC flatc REQUIRED)  # flatbuffers-compiler; libflatbuffers-dev has headers only
pkg_check_modules(icu REQUIRED IMPORTED_TARGET icu-uc)
find_path(HNSWLIB_HEADERS hnswlib/hnswlib.h REQUIRED)
find_library(STEMMER_LIBRARY stemmer REQUIRED)
pkg_check_modules(serd REQUIRED IMPORTED_TARGET serd-0)
find_library(CCTZ_LIBRARY cctz REQUIRED)
find_library(ISAL_LIBRARY isal REQUIRED)
find_library(ROARING_LIBRARY roaring REQUIRED)  # its CMake package asks for an archive that Debian leaves out
find_library(ROCKSDB_LIBRARY rocksdb REQUIRED)
if(BRAID_TESTS)
  find_package(GTest REQUIRED)
  find_package(nlohmann_json REQUIRED)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
endif()
