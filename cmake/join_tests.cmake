# SPDX-License-Identifier: Apache-2.0
# Concatenates the test files SOURCES into OUTPUT. The namespace `braid::x` of `f/y_test.cc` becomes
# `braid::x::f_y_test_cc`, so that two test files may define the same names. A header beside a file
# is included by its path below SOURCE_DIR/src or SOURCE_DIR/tests. Diagnostics, failures and
# debuggers name the original file and line, relative to BUILD_DIR. The entry point of the fuzzer
# `z.cc` becomes `fuzz_z_cc`.
cmake_minimum_required(VERSION 3.25)
set(joined "")
foreach(source IN LISTS SOURCES)
  file(READ ${source} text)
  cmake_path(GET source FILENAME name)
  string(MAKE_C_IDENTIFIER ${name} name)
  cmake_path(GET source PARENT_PATH folder)
  cmake_path(GET folder FILENAME suite)
  string(REGEX REPLACE "\nnamespace (braid[a-z0-9_:]*) {" "\nnamespace \\1::${suite}_${name} {" text "${text}")
  file(RELATIVE_PATH folder ${SOURCE_DIR} ${folder})
  string(REGEX MATCH "/(.*)" folder ${folder})
  string(REGEX REPLACE "\n#include \"([^\"/]+)\"" "\n#include \"${CMAKE_MATCH_1}/\\1\"" text "${text}")
  string(REPLACE LLVMFuzzerTestOneInput fuzz_${name} text "${text}")
  file(RELATIVE_PATH path ${BUILD_DIR} ${source})
  string(APPEND joined "#line 1 \"${path}\"\n${text}")
endforeach()
file(WRITE ${OUTPUT} "${joined}")
