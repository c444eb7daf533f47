# SPDX-License-Identifier: Apache-2.0
# Assembles the Python package in <build>/python/braid.
find_package(Python3 3.11 QUIET COMPONENTS Interpreter Development.Module)
find_path(PYBIND11_HEADERS pybind11/pybind11.h)
set(can_bind OFF)
if(Python3_FOUND AND PYBIND11_HEADERS AND NOT (BRAID_SANITIZE OR BRAID_FUZZ OR BRAID_COVERAGE))
  set(can_bind ON)
endif()
option(BRAID_PYTHON "Build the Python package" ${can_bind})
if(NOT BRAID_PYTHON)
  return()
endif()
if(NOT Python3_FOUND OR NOT PYBIND11_HEADERS)
  message(FATAL_ERROR "BRAID_PYTHON needs pybind11 and the headers of Python 3.11 or later; run tools/setup")
endif()

set(package ${PROJECT_BINARY_DIR}/python/braid)
set(abi_suffix WITH_SOABI)
if(CMAKE_CROSSCOMPILING)
  set(abi_suffix "")  # it would name the processor of the interpreter that CMake ran
endif()
Python3_add_library(braid_python MODULE ${abi_suffix} native/module.cc)
set_target_properties(braid_python PROPERTIES OUTPUT_NAME _braid LIBRARY_OUTPUT_DIRECTORY ${package}
  CXX_VISIBILITY_PRESET hidden)
target_include_directories(braid_python PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_include_directories(braid_python SYSTEM PRIVATE ${PYBIND11_HEADERS})
target_compile_options(braid_python PRIVATE $<$<CONFIG:Release>:-O2>)
braid_link_layers(braid_python capi)
braid_export_only(braid_python PyInit__braid)
braid_forbid_server(braid_python)
if(TARGET braid-sql)
  add_dependencies(braid_python braid-sql)
endif()

file(GLOB files CONFIGURE_DEPENDS braid/*.py braid/*.pyi braid/py.typed)
file(MAKE_DIRECTORY ${package})
foreach(file IN LISTS files)
  cmake_path(GET file FILENAME name)
  file(CREATE_LINK ${file} ${package}/${name} SYMBOLIC)
endforeach()

# Runs Python with this package. tools/ctest_targets builds the target of the same name for it.
file(GENERATE OUTPUT ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/braid_python
  CONTENT "#!/bin/sh\nPYTHONPATH='${PROJECT_BINARY_DIR}/python'\${PYTHONPATH:+:\$PYTHONPATH} exec '${Python3_EXECUTABLE}' \"$@\"\n"
  FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)

install(TARGETS braid_python LIBRARY DESTINATION braid COMPONENT python EXCLUDE_FROM_ALL)
install(FILES ${files} DESTINATION braid COMPONENT python EXCLUDE_FROM_ALL)
