# SPDX-License-Identifier: Apache-2.0
# The toolchain for cross-compiling to Linux on ARM64 with Debian's `:arm64` packages, which
# tools/try_arm64 installs. They lie beside the host's, so there is no sysroot, and programs such as
# flatc are the host's.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++)
set(PKG_CONFIG_EXECUTABLE aarch64-linux-gnu-pkg-config CACHE FILEPATH "pkg-config for ARM64")
set(CMAKE_CROSSCOMPILING_EMULATOR ${CMAKE_CURRENT_LIST_DIR}/emulate_arm64)
