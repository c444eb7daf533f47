# SPDX-License-Identifier: Apache-2.0
# braid::braid and braid::c for a parent project, as find_package(braid) would define them.
add_library(braid_interface INTERFACE)
add_library(braid::braid ALIAS braid_interface)
target_include_directories(braid_interface SYSTEM INTERFACE ${PROJECT_SOURCE_DIR}/include)
target_compile_features(braid_interface INTERFACE cxx_std_20)
# LINK_ONLY keeps Braid's compiler options out of the parent's targets.
target_link_libraries(braid_interface INTERFACE $<LINK_ONLY:braid_engine>)
add_library(braid::c ALIAS braid_c)
if(TARGET braid-sql)
  add_dependencies(braid_interface braid-sql)
endif()
