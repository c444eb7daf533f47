# SPDX-License-Identifier: Apache-2.0
# The layers of src/, and the libraries that compile them.

# braid_layer(NAME [ALONE] DEPS lower… [LIBS system…]): one folder, with its subfolders, becomes the
# target braid_NAME, and one test program made of the *_test.cc files (see braid_test).
# A subfolder with a CMakeLists.txt is a layer of its own. The tests have the labels `unit` and `layer`.
#
# With BRAID_JOINED, the layers of a group share one static library, and braid_NAME is an alias of
# it. ALONE keeps a layer out of that library, for a program that needs the layer without its group.
# The variable `layer_library` receives the library's name, for further compiler options.
#
# Otherwise each layer is a static library with a link test. The test loads the whole archive into a
# program: a call upwards, hidden from the includes, ends in an undefined reference there.
function(braid_layer name)
  cmake_parse_arguments(arg "ALONE" "" "DEPS;LIBS" ${ARGN})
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

  set(library braid_${name})
  if(BRAID_JOINED AND NOT arg_ALONE)
    braid_group_of(${CMAKE_CURRENT_SOURCE_DIR} group)
    set(library braid_${group}_layers)
  endif()
  if(NOT TARGET ${library})
    braid_add_library(${library})
  endif()
  if(NOT TARGET braid_${name})
    add_library(braid_${name} ALIAS ${library})
  endif()
  set(layer_library ${library} PARENT_SCOPE)
  set_property(TARGET ${library} APPEND PROPERTY BRAID_SOURCES ${sources})

  target_link_libraries(${library} PRIVATE ${arg_LIBS})
  foreach(dep IN LISTS arg_DEPS)
    if(NOT TARGET braid_${dep})
      message(FATAL_ERROR "${name} -> ${dep}: a layer uses only layers listed before it")
    endif()
    get_target_property(lower braid_${dep} NAME)
    if(NOT lower STREQUAL library)
      target_link_libraries(${library} PUBLIC ${lower})
    endif()
  endforeach()
  braid_layers_needed(below ${arg_DEPS})
  set_property(GLOBAL PROPERTY BRAID_NEEDS_${name} ${below} ${name})
  braid_use_precompiled_header(${library} LAYERS ${arg_DEPS})

  if(NOT BRAID_TESTS)
    return()
  endif()
  braid_label_group(${CMAKE_CURRENT_SOURCE_DIR})
  if(NOT BRAID_JOINED)
    add_executable(braid_${name}_link ${PROJECT_SOURCE_DIR}/cmake/link_main.cc)
    target_link_libraries(braid_${name}_link PRIVATE "$<LINK_LIBRARY:WHOLE_ARCHIVE,braid_${name}>")
    target_link_options(braid_${name}_link PRIVATE -s)
    add_test(NAME link.${name} COMMAND braid_${name}_link)
    set_tests_properties(link.${name} PROPERTIES LABELS "link;sanitize;${name}")
  endif()
  if(tests)
    braid_test(${name} ALONE SOURCES ${tests} LAYERS ${name} LABELS unit layer)
  endif()
endfunction()

# braid_add_library(LIBRARY): a library of layers. braid_compile_layers() gives it its sources.
function(braid_add_library library)
  add_library(${library} STATIC)
  target_include_directories(${library} PUBLIC ${PROJECT_SOURCE_DIR}/include PRIVATE ${PROJECT_SOURCE_DIR}/src)
  target_link_libraries(${library} PUBLIC braid_options)
  if(BRAID_FUZZ)
    # Tests are not: outside of a fuzzer the instrumentation finds empty functions of the sanitizer.
    target_compile_options(${library} PRIVATE -fsanitize=fuzzer-no-link)
  endif()
  set_property(GLOBAL APPEND PROPERTY BRAID_LIBRARIES ${library})
endfunction()

# braid_compile_layers(): divides the sources of each library into units, by level of optimisation.
# Call it once, after the last layer.
function(braid_compile_layers)
  get_property(libraries GLOBAL PROPERTY BRAID_LIBRARIES)
  foreach(library IN LISTS libraries)
    block()
      get_target_property(sources ${library} BRAID_SOURCES)
      foreach(source IN LISTS sources)
        braid_level_of(${source} level)
        list(APPEND sources_${level} ${source})
      endforeach()
      foreach(level IN ITEMS O3 O2 Og)
        if(sources_${level})
          braid_group_sources(units/${library}_${level} sources_${level})
          braid_level_options(${level} options)
          target_sources(${library} PRIVATE ${sources_${level}})
          set_property(SOURCE ${sources_${level}} TARGET_DIRECTORY ${library} APPEND
            PROPERTY COMPILE_OPTIONS ${options})
        endif()
      endforeach()
    endblock()
  endforeach()
endfunction()

# braid_layers_needed(OUT LAYER…): sets OUT to these layers and all that they depend on, lower ones first.
function(braid_layers_needed out)
  set(needed)
  list(TRANSFORM ARGN REPLACE "^engine$" procedures)
  foreach(layer IN LISTS ARGN)
    get_property(its GLOBAL PROPERTY BRAID_NEEDS_${layer})
    list(APPEND needed ${its})
  endforeach()
  list(REMOVE_DUPLICATES needed)
  set(${out} ${needed} PARENT_SCOPE)
endfunction()

# braid_objects(OUT LAYER…): sets OUT to the object files of these layers and of all that they
# depend on, the most optimised first. Of a template or an inline function that several objects
# contain, the linker keeps the first copy.
function(braid_objects out)
  braid_layers_needed(layers ${ARGN})
  set(objects)
  foreach(layer IN LISTS layers)
    get_target_property(library braid_${layer} NAME)
    list(APPEND objects $<TARGET_OBJECTS:${library}>)
  endforeach()
  list(REMOVE_DUPLICATES objects)
  list(TRANSFORM objects REPLACE ".+" "$<FILTER:\\0,INCLUDE,_O3_[0-9]+[.]cc>" OUTPUT_VARIABLE first)
  list(TRANSFORM objects REPLACE ".+" "$<FILTER:\\0,EXCLUDE,_O[3g]_[0-9]+[.]cc>" OUTPUT_VARIABLE second)
  list(TRANSFORM objects REPLACE ".+" "$<FILTER:\\0,INCLUDE,_Og_[0-9]+[.]cc>" OUTPUT_VARIABLE last)
  set(${out} ${first} ${second} ${last} PARENT_SCOPE)
endfunction()

# braid_link_layers(TARGET LAYER…): links a program or a shared object whose speed matters. From an
# archive, the linker would take the objects in the order of use, and so the cold ones first.
function(braid_link_layers target)
  if(BRAID_HAS_LEVELS)
    braid_objects(objects ${ARGN})
    target_sources(${target} PRIVATE ${objects})
  endif()
  list(TRANSFORM ARGN PREPEND braid_)
  target_link_libraries(${target} PRIVATE ${ARGN})
endfunction()
