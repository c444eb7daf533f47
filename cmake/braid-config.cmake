# SPDX-License-Identifier: Apache-2.0
# find_package(braid) gives the targets braid::braid (component cxx) and braid::c (component c).
# Only the first needs the development packages of the system libraries.
get_filename_component(braid_prefix "${CMAKE_CURRENT_LIST_DIR}" DIRECTORY)  # lib/cmake
get_filename_component(braid_library_dir "${braid_prefix}" DIRECTORY)       # lib
find_path(braid_INCLUDE_DIR braid/result.h REQUIRED
  HINTS ${braid_library_dir}/../include ${braid_library_dir}/../../include NO_DEFAULT_PATH)

foreach(braid_component IN LISTS braid_FIND_COMPONENTS)
  if(braid_component MATCHES "^(c|cxx)$")
    set(braid_${braid_component}_FOUND TRUE)
  elseif(braid_FIND_REQUIRED_${braid_component})
    set(braid_FOUND FALSE)
    set(braid_NOT_FOUND_MESSAGE "Braid has no component ${braid_component}. Use c or cxx.")
    return()
  endif()
endforeach()

if(NOT TARGET braid::c)
  add_library(braid::c SHARED IMPORTED)
  set_target_properties(braid::c PROPERTIES
    IMPORTED_LOCATION ${braid_library_dir}/libbraid_c.so
    INTERFACE_INCLUDE_DIRECTORIES ${braid_INCLUDE_DIR})
endif()
if("${braid_FIND_COMPONENTS}" MATCHES "^c$" OR NOT CMAKE_CXX_COMPILER_LOADED)
  return()
endif()

include(CMakeFindDependencyMacro)
find_dependency(Threads)
find_dependency(fmt)
find_dependency(OpenSSL COMPONENTS Crypto)
find_dependency(PkgConfig)
pkg_check_modules(braid_xxhash REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(braid_icu REQUIRED IMPORTED_TARGET icu-uc)
pkg_check_modules(braid_re2 REQUIRED IMPORTED_TARGET re2)
pkg_check_modules(braid_simdjson REQUIRED IMPORTED_TARGET simdjson)
pkg_check_modules(braid_lz4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(braid_zstd REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(braid_zlib REQUIRED IMPORTED_TARGET zlib)
pkg_check_modules(braid_lzma REQUIRED IMPORTED_TARGET liblzma)
find_library(braid_BZ2_LIBRARY bz2 REQUIRED)
pkg_check_modules(braid_utf8proc REQUIRED IMPORTED_TARGET libutf8proc)
find_library(braid_CCTZ_LIBRARY cctz REQUIRED)
find_library(braid_STEMMER_LIBRARY stemmer REQUIRED)
find_library(braid_EXPAT_LIBRARY expat REQUIRED)
find_library(braid_SQLITE_LIBRARY sqlite3 REQUIRED)
find_library(braid_ZIP_LIBRARY zip REQUIRED)
find_library(braid_SERD_LIBRARY serd-0 REQUIRED)
find_library(braid_ISAL_LIBRARY isal REQUIRED)
find_library(braid_ROARING_LIBRARY roaring REQUIRED)
find_library(braid_ROCKSDB_LIBRARY rocksdb REQUIRED)

if(NOT TARGET braid::braid)
  add_library(braid::braid STATIC IMPORTED)
  set_target_properties(braid::braid PROPERTIES
    IMPORTED_LOCATION ${braid_library_dir}/libbraid.a
    IMPORTED_LINK_INTERFACE_LANGUAGES CXX
    INTERFACE_INCLUDE_DIRECTORIES ${braid_INCLUDE_DIR}
    INTERFACE_COMPILE_FEATURES cxx_std_20
    INTERFACE_LINK_LIBRARIES
      "fmt::fmt;OpenSSL::Crypto;PkgConfig::braid_xxhash;PkgConfig::braid_re2;PkgConfig::braid_simdjson;PkgConfig::braid_lz4;PkgConfig::braid_zstd;PkgConfig::braid_zlib;PkgConfig::braid_lzma;${braid_BZ2_LIBRARY};PkgConfig::braid_utf8proc;PkgConfig::braid_icu;${braid_STEMMER_LIBRARY};${braid_SERD_LIBRARY};${braid_EXPAT_LIBRARY};${braid_SQLITE_LIBRARY};${braid_ZIP_LIBRARY};${braid_CCTZ_LIBRARY};${braid_ROARING_LIBRARY};${braid_ISAL_LIBRARY};${braid_ROCKSDB_LIBRARY};Threads::Threads")
endif()
