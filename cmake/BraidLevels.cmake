# SPDX-License-Identifier: Apache-2.0
# How much a release build optimises each source file
# (docs/decisions/0018-sources-are-compiled-in-groups.md).
#
# The lists name folders and files below src/. The longest path that matches a file decides, and a
# file that no path matches gets -O2.

# These have loops over columns, which g++ 12 vectorises only with -O3, or many small calls for each
# request, which it inlines only then.
set(BRAID_PATHS_O3
  base/util base/value base/columns
  storage/state storage/table storage/index storage/search
  query/algorithms query/datum query/runtime
  engine/api
  server/http server/packstream server/pipeline server/bolt)

# No load, query, commit, merge or search spends much time in these.
set(BRAID_PATHS_Og
  storage/directory storage/remote/store storage/schema storage/search/embedding
  formats/input/tabular/infer
  txn/domain/job txn/domain/multi_graph txn/domain/review txn/maintenance txn/projection txn/recovery
  query/lang/gq query/lang/graphql query/lang/sql
  engine/admin engine/data engine/local engine/operations engine/procedures
  engine/statements/graphql engine/statements/multi_graph engine/statements/procedures
  server
  clients/cli clients/ros2)

# These are the exceptions within the cold folders.
set(BRAID_PATHS_O2
  storage/schema/schema.cc
  formats/input/tabular/infer/cell_profiles.cc formats/input/tabular/infer/read_table.cc
  formats/input/tabular/infer/value_set.cc
  txn/maintenance/early_flush.cc txn/maintenance/image_writer.cc txn/maintenance/maintenance.cc
  engine/admin/export.cc)

# Flags that the user chose stay as they are.
set(BRAID_HAS_LEVELS OFF)
if(PROJECT_IS_TOP_LEVEL AND CMAKE_BUILD_TYPE STREQUAL Release AND CMAKE_CXX_FLAGS_RELEASE STREQUAL "-O3 -DNDEBUG")
  set(BRAID_HAS_LEVELS ON)
endif()

foreach(level IN ITEMS O3 O2 Og)
  foreach(path IN LISTS BRAID_PATHS_${level})
    if(NOT EXISTS ${PROJECT_SOURCE_DIR}/src/${path})
      message(FATAL_ERROR "cmake/BraidLevels.cmake names src/${path}, which does not exist")
    endif()
    set(braid_level_${PROJECT_SOURCE_DIR}/src/${path} ${level})
  endforeach()
endforeach()

# braid_level_of(SOURCE OUT): sets OUT to O3, O2 or Og. SOURCE is an absolute path.
function(braid_level_of path out)
  set(level O2)
  while(BRAID_HAS_LEVELS AND NOT path STREQUAL PROJECT_SOURCE_DIR)
    if(DEFINED braid_level_${path})
      set(level ${braid_level_${path}})
      break()
    endif()
    cmake_path(GET path PARENT_PATH path)
  endwhile()
  set(${out} ${level} PARENT_SCOPE)
endfunction()

# braid_level_options(LEVEL OUT): sets OUT to the compiler's options for that level.
function(braid_level_options level out)
  set(options)
  if(BRAID_HAS_LEVELS)
    set(options -${level})
  endif()
  set(${out} ${options} PARENT_SCOPE)
endfunction()
