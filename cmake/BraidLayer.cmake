# SPDX-License-Identifier: Apache-2.0

# A release build compiles the layers with -O2, except these. Hot layers have loops over columns,
# which g++ 12 vectorises only with -O3, or many small calls for each request, which it inlines only
# then. No commit or query spends much time in a cold layer.
set(BRAID_HOT_LAYERS util value columns table index search datum runtime state json http packstream api pipeline bolt)
set(BRAID_COLD_LAYERS directory schema gq graphql sql operations procedures config identity policy cluster omnigraph
  routes cli ros2)

# braid_layer(NAME DEPS lower… [LIBS system…]): one folder, with its subfolders, becomes one static
# library, one link test, and one test program made of the *_test.cc files (see braid_test).
# A subfolder with a CMakeLists.txt is a layer of its own. The tests have the labels `unit` and `layer`.
#
# The link test loads the whole archive into a program: a call upwards, hidden from the
# includes, ends in an undefined reference there.
function(braid_layer name)
  cmake_parse_arguments(arg "" "" "DEPS;LIBS" ${ARGN})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
  file(GLOB inner_layers */CMakeLists.txt)
  foreach(inner IN LISTS inner_layers)
    cmake_path(GET inner PARENT_PATH inner)
    file(GLOB_RECURSE inner_sources ${inner}/*.cc)
    list(REMOVE_ITEM sources ${inner_sources})
  endforeach()
  set(tests ${sources})
  list(FILTER sources EXCLUDE REGEX "_test\\.cc$")
  list(FILTER tests INCLUDE REGEX "_test\\.cc$")
  list(FILTER sources EXCLUDE REGEX "/(main|sql/worker/[a-z_]+)\\.cc$")  # of programs

  braid_group_sources(${name} sources)
  add_library(braid_${name} STATIC ${sources})
  target_include_directories(braid_${name} PUBLIC ${PROJECT_SOURCE_DIR}/include PRIVATE ${PROJECT_SOURCE_DIR}/src)
  target_link_libraries(braid_${name} PUBLIC braid_options PRIVATE ${arg_LIBS})
  foreach(dep IN LISTS arg_DEPS)
    if(NOT TARGET braid_${dep})
      message(FATAL_ERROR "${name} -> ${dep}: a layer uses only layers listed before it")
    endif()
    target_link_libraries(braid_${name} PUBLIC braid_${dep})
  endforeach()

  # Flags that the user chose stay as they are.
  if(PROJECT_IS_TOP_LEVEL AND CMAKE_CXX_FLAGS_RELEASE STREQUAL "-O3 -DNDEBUG")
    if(name IN_LIST BRAID_COLD_LAYERS)
      # At this level g++ 12 takes a checked std::optional for uninitialised.
      target_compile_options(braid_${name} PRIVATE
        "$<$<CONFIG:Release>:-O1;$<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>>")
    elseif(NOT name IN_LIST BRAID_HOT_LAYERS)
      target_compile_options(braid_${name} PRIVATE $<$<CONFIG:Release>:-O2>)
    endif()
  endif()

  if(BRAID_FUZZ)
    # Tests are not: outside of a fuzzer the instrumentation finds empty functions of the sanitizer.
    target_compile_options(braid_${name} PRIVATE -fsanitize=fuzzer-no-link)
  endif()

  set_property(GLOBAL APPEND PROPERTY BRAID_LAYERS ${name})

  if(NOT BRAID_TESTS)
    return()
  endif()
  braid_label_group(${CMAKE_CURRENT_SOURCE_DIR})
  add_executable(braid_${name}_link ${PROJECT_SOURCE_DIR}/cmake/link_main.cc)
  target_link_libraries(braid_${name}_link PRIVATE "$<LINK_LIBRARY:WHOLE_ARCHIVE,braid_${name}>")
  add_test(NAME link.${name} COMMAND braid_${name}_link)
  set_tests_properties(link.${name} PROPERTIES LABELS "link;${name}")
  if(tests)
    braid_test(${name} SOURCES ${tests} LAYERS ${name} LABELS unit layer)
  endif()
endfunction()
