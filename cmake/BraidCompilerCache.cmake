# SPDX-License-Identifier: Apache-2.0
# Sets `braid_cache_settings` to the environment in which ccache runs. With it, all builds of all
# clones share one cache. CCACHE_DIR and CCACHE_MAXSIZE count if they are set when CMake runs.

set(braid_cache_settings
  CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
  CCACHE_IGNOREOPTIONS=-Werror)  # tools/test fails on a cached warning

if(DEFINED ENV{CCACHE_DIR})
  list(APPEND braid_cache_settings CCACHE_DIR=$ENV{CCACHE_DIR})
elseif(NOT "$ENV{XDG_CACHE_HOME}" STREQUAL "")
  list(APPEND braid_cache_settings CCACHE_DIR=$ENV{XDG_CACHE_HOME}/braid-ccache)
elseif(NOT "$ENV{HOME}" STREQUAL "")
  list(APPEND braid_cache_settings CCACHE_DIR=$ENV{HOME}/.cache/braid-ccache)
endif()
if(NOT DEFINED ENV{CCACHE_MAXSIZE})
  list(APPEND braid_cache_settings CCACHE_MAXSIZE=10G)
endif()

if(BRAID_PRECOMPILE)
  # See braid_add_precompiled_header for the checksum.
  list(APPEND braid_cache_settings CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_PCH_EXTSUM=1)
endif()
