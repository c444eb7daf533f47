# SPDX-License-Identifier: Apache-2.0
# The toolchain of the presets that use clang: the version that tools/setup installs, or the system's.
# With BRAID_CLANG_OPTIONAL, a machine without clang uses its default compiler.
if(NOT CMAKE_CXX_COMPILER)
  execute_process(COMMAND ${CMAKE_CURRENT_LIST_DIR}/../tools/find_llvm clang++
    OUTPUT_VARIABLE clang OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_VARIABLE complaint)
  if(clang)
    set(CMAKE_CXX_COMPILER ${clang} CACHE FILEPATH "The C++ compiler" FORCE)
  elseif(NOT BRAID_CLANG_OPTIONAL)
    message(FATAL_ERROR ${complaint})
  endif()
endif()
list(APPEND CMAKE_TRY_COMPILE_PLATFORM_VARIABLES BRAID_CLANG_OPTIONAL)
