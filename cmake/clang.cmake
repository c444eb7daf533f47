# SPDX-License-Identifier: Apache-2.0
# The toolchain of the presets that need clang: the version that tools/setup installs, or the system's.
if(NOT CMAKE_CXX_COMPILER)
  execute_process(COMMAND ${CMAKE_CURRENT_LIST_DIR}/../tools/find_llvm clang++
    OUTPUT_VARIABLE clang OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  set(CMAKE_CXX_COMPILER ${clang} CACHE FILEPATH "The C++ compiler" FORCE)
endif()
