# SPDX-License-Identifier: Apache-2.0
# The toolchain of the presets that need clang: the version that tools/setup installs, or the system's.
find_program(CMAKE_CXX_COMPILER NAMES clang++-22 clang++ REQUIRED)
