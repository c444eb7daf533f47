# SPDX-License-Identifier: Apache-2.0
# Concatenates the test files SOURCES into OUTPUT. The namespace `braid::x` of `y_test.cc` becomes
# `braid::x::y_test_cc`, so that two test files may define the same names. Diagnostics, failures and
# debuggers name the original file and line, relative to BUILD_DIR. The entry point of the fuzzer
# `z.cc` becomes `fuzz_z_cc`.
cmake_minimum_required(VERSION 3.25)
set(joined "")
foreach(source IN LISTS SOURCES)
  file(READ ${source} text)
  cmake_path(GET source FILENAME name)
  string(MAKE_C_IDENTIFIER ${name} name)
  string(REGEX REPLACE "\nnamespace (braid[a-z0-9_:]*) {" "\nnamespace \\1::${name} {" text "${text}")
  string(REPLACE LLVMFuzzerTestOneInput fuzz_${name} text "${text}")
  file(RELATIVE_PATH path ${BUILD_DIR} ${source})
  string(APPEND joined "#line 1 \"${path}\"\n${text}")
endforeach()
file(WRITE ${OUTPUT} "${joined}")
