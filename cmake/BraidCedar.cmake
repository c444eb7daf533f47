# SPDX-License-Identifier: Apache-2.0
# Finds the library that tools/install_cedar builds. It is not linked: src/base/env/cedar_api.cc loads it
# on first use.
include(GNUInstallDirs)
set(BRAID_CEDAR_DIR "" CACHE PATH "The directory of libbraid_cedar.so; empty: that of tools/setup")
if(BRAID_CEDAR_DIR)
  set(cedar_dir ${BRAID_CEDAR_DIR})
elseif(NOT "$ENV{XDG_CACHE_HOME}" STREQUAL "")
  set(cedar_dir $ENV{XDG_CACHE_HOME}/braid-cedar/4.13.0)
else()
  set(cedar_dir $ENV{HOME}/.cache/braid-cedar/4.13.0)
endif()
set(cedar_library ${cedar_dir}/libbraid_cedar.so)
if(NOT EXISTS ${cedar_library})
  message(WARNING "Cedar is not in ${cedar_dir}. Policies with Cedar text are unavailable until you run tools/install_cedar.")
endif()

set(cedar_installed ${CMAKE_INSTALL_FULL_LIBDIR}/braid/libbraid_cedar.so)
file(RELATIVE_PATH cedar_relative ${CMAKE_INSTALL_FULL_BINDIR} ${cedar_installed})
# Where to look at run time, in order. The first path is relative to the program.
set(BRAID_CEDAR_PATHS "\"${cedar_relative}\",\"${cedar_installed}\",\"${cedar_library}\"")
