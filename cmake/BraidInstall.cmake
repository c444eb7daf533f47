# SPDX-License-Identifier: Apache-2.0
# Installs the public headers, one static library of all layers up to the engine, the program
# if it exists, a CMake package (braid::braid) and a pkg-config module (braid).
if(BRAID_SANITIZE OR BRAID_FUZZ OR BRAID_COVERAGE)
  return()  # instrumented libraries are of no use elsewhere
endif()
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

get_property(layers GLOBAL PROPERTY BRAID_LAYERS)
list(REMOVE_ITEM layers config net identity policy cluster server api cli capi ros2)
list(TRANSFORM layers REPLACE "(.+)" "$<TARGET_OBJECTS:braid_\\1>" OUTPUT_VARIABLE objects)
add_library(braid_library STATIC ${objects})
set_target_properties(braid_library PROPERTIES OUTPUT_NAME braid LINKER_LANGUAGE CXX)

file(RELATIVE_PATH BRAID_PC_PREFIX /prefix/${CMAKE_INSTALL_LIBDIR}/pkgconfig /prefix)
configure_file(${PROJECT_SOURCE_DIR}/cmake/braid.pc.in braid.pc @ONLY)
write_basic_package_version_file(braid-config-version.cmake COMPATIBILITY SameMinorVersion)

install(TARGETS braid_library ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/include/braid DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}
  FILES_MATCHING PATTERN "*.h")
install(FILES ${PROJECT_SOURCE_DIR}/cmake/braid-config.cmake
  ${CMAKE_CURRENT_BINARY_DIR}/braid-config-version.cmake
  DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/braid)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/braid.pc
  DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(PROGRAMS ${PROJECT_SOURCE_DIR}/tools/braid-lay-out DESTINATION ${CMAKE_INSTALL_BINDIR})
if(TARGET braid)
  install(TARGETS braid RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
  install(PROGRAMS ${PROJECT_SOURCE_DIR}/tools/braid-verify-proof DESTINATION ${CMAKE_INSTALL_BINDIR})
  # The manual and the completions are what the program says of itself (src/cli/reference.h).
  set(reference ${PROJECT_BINARY_DIR}/reference)
  file(MAKE_DIRECTORY ${reference})
  add_custom_command(OUTPUT ${reference}/braid.1 ${reference}/braid ${reference}/braid.fish
    COMMAND sh -ec "\"$0\" manual >braid.1; \"$0\" completion bash >braid; \"$0\" completion fish >braid.fish"
            $<TARGET_FILE:braid>
    DEPENDS braid WORKING_DIRECTORY ${reference} VERBATIM)
  add_custom_target(braid_reference ALL DEPENDS ${reference}/braid.1)
  # All that `cmake --install` wants, and nothing else.
  add_custom_target(installable DEPENDS braid braid_library braid_reference)
  install(FILES ${reference}/braid.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
  install(FILES ${reference}/braid DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
  install(FILES ${reference}/braid.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
endif()
