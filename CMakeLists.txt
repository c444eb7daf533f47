# SPDX-License-Identifier: Apache-2.0
cmake_minimum_required(VERSION 3.25)
include(cmake/BraidRequire.cmake)
braid_require_compiler()
project(braid VERSION 0.3.0 LANGUAGES CXX DESCRIPTION "A graph database in which every change is one commit")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
list(APPEND CMAKE_MODULE_PATH ${PROJECT_SOURCE_DIR}/cmake)

set(can_test OFF)
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
  get_property(multi_config GLOBAL PROPERTY GENERATOR_IS_MULTI_CONFIG)
  if(NOT CMAKE_BUILD_TYPE AND NOT multi_config)
    set(CMAKE_BUILD_TYPE Release CACHE STRING "Build type" FORCE)
  endif()

  # Tests are built by default where everything they need is installed.
  find_package(GTest CONFIG QUIET)
  find_package(nlohmann_json QUIET)
  find_package(Python3 QUIET COMPONENTS Interpreter)
  if(TARGET GTest::gmock AND nlohmann_json_FOUND AND Python3_FOUND)
    set(can_test ON)
  endif()
endif()

option(BRAID_TESTS "Build the tests" ${can_test})
option(BRAID_BENCH "Build the benchmarks" ${PROJECT_IS_TOP_LEVEL})
option(BRAID_INSTALL "Generate the rules that install Braid" ${PROJECT_IS_TOP_LEVEL})
option(BRAID_DOWNLOAD "Download DuckDB, Cedar and the studio's packages with npm" OFF)
option(BRAID_BUNDLE "Install copies of the linked system libraries (needs Debian and patchelf)" OFF)
option(BRAID_UNITY "Compile sources in groups, which more than halves the time of a whole build" ON)
option(BRAID_PRECOMPILE "Precompile headers in a debug build by clang" OFF)
option(BRAID_WERROR "Treat compiler warnings as errors" OFF)
set(BRAID_SANITIZE "" CACHE STRING "Sanitizers to build with: address;undefined or thread")
option(BRAID_FUZZ "Instrument the layers for libFuzzer and build its harnesses (clang only)" OFF)
option(BRAID_COVERAGE "Instrument for source-based coverage (clang only)" OFF)

include(BraidOptions)
include(BraidDependencies)
if(BRAID_DOWNLOAD)
  include(BraidDownload)
endif()
include(BraidStaticRocksDb)
include(BraidDuckDb)
include(BraidCedar)
include(BraidUnity)
include(BraidLevels)
include(BraidPrecompiled)
include(BraidLayer)
include(BraidTest)

if(BRAID_TESTS)
  enable_testing()
endif()

# A parent project builds only the targets that it uses.
set(layer_exclusion "")
if(NOT PROJECT_IS_TOP_LEVEL AND NOT BRAID_INSTALL AND NOT BRAID_TESTS)
  set(layer_exclusion EXCLUDE_FROM_ALL)
endif()

# Lowest layer first. A layer may name only those listed before it (docs/architecture.md).
foreach(layer IN ITEMS
    base/util base/regex base/env base/temporal base/value base/budget base/columns
    storage/log storage/directory storage/remote storage/state storage/archive storage/schema
    storage/table storage/index storage/search storage/fragments storage/manifest
    formats/input formats/json formats/output
    txn/commit txn/recovery txn/history txn/projection txn/write txn/domain txn/merge
    txn/migration txn/undo txn/load txn/revise txn/clone txn/maintenance
    query/datum query/plan query/runtime query/algorithms
    query/lang/gq query/lang/cypher query/lang/sql query/lang/graphql query/lang/sparql query/apoc query/gds
    engine/core engine/statements engine/data engine/admin
    engine/operations engine/api engine/procedures engine/local
    server/config server/http server/packstream
    server/identity server/policy server/cluster server/pipeline server/omnigraph
    server/routes server/bolt
    clients/cli clients/capi clients/ros2)
  add_subdirectory(src/${layer} ${layer_exclusion})
endforeach()
braid_compile_layers()
if(PROJECT_IS_TOP_LEVEL OR BRAID_PYTHON)
  add_subdirectory(python)
endif()
include(BraidTargets)

if(BRAID_TESTS AND EXISTS ${PROJECT_SOURCE_DIR}/tests/CMakeLists.txt)
  add_subdirectory(tests)
endif()
braid_compile_tests()
if(BRAID_BENCH AND EXISTS ${PROJECT_SOURCE_DIR}/bench/CMakeLists.txt)
  add_subdirectory(bench)
endif()
if(PROJECT_IS_TOP_LEVEL)
  include(BraidHeaderCheck)
endif()
if(BRAID_TESTS)
  add_subdirectory(examples)
endif()
if(BRAID_INSTALL)
  include(BraidInstall)
endif()
