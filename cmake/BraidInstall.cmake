# SPDX-License-Identifier: Apache-2.0
# Installs the programs, the C and C++ libraries, their headers and their package files.
if(BRAID_SANITIZE OR BRAID_FUZZ OR BRAID_COVERAGE)
  return()  # instrumented libraries are of no use elsewhere
endif()
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

# Each library has code in its headers, which is compiled into Braid. NOTICE covers Boost.
set(compiled_packages ${braid_required_packages} pybind11-dev)
if(TARGET braid-ros2)
  list(APPEND compiled_packages cyclonedds-dev)
endif()
list(FILTER compiled_packages INCLUDE REGEX "-dev$")
list(REMOVE_ITEM compiled_packages libboost-dev libgmock-dev nlohmann-json3-dev)
list(JOIN compiled_packages " " compiled_packages)

# braid_install_runtime(BIN LIB DOC [OPTION…]): installs the program, what it loads or starts, and
# the licences in these directories. The options go to install().
function(braid_install_runtime bin lib doc)
  install(TARGETS braid RUNTIME DESTINATION ${bin} ${ARGN})
  install(FILES LICENSE NOTICE DESTINATION ${doc} ${ARGN})
  install(FILES ${cedar_library} DESTINATION ${lib}/braid OPTIONAL ${ARGN})
  install(FILES ${PROJECT_BINARY_DIR}/studio/files/licenses.txt DESTINATION ${doc}
    RENAME LICENSE.studio OPTIONAL ${ARGN})
  if(BRAID_DUCKDB_FOUND)
    install(FILES ${duckdb_library} DESTINATION ${lib}/braid RENAME libduckdb.so ${ARGN})
    install(FILES ${duckdb_dir}/LICENSE DESTINATION ${doc} RENAME LICENSE.duckdb OPTIONAL ${ARGN})
  endif()
  if(TARGET braid-sql)
    install(TARGETS braid-sql RUNTIME DESTINATION ${bin} ${ARGN})
  endif()
  install(DIRECTORY licenses/ DESTINATION ${doc}/common-licenses ${ARGN})
  install(FILES LICENSE DESTINATION ${doc}/common-licenses RENAME Apache-2.0 ${ARGN})
  # Debian's copyright file for ICU leaves out the dictionaries.
  install(FILES ${icu_PREFIX}/share/icu/${icu_VERSION}/LICENSE DESTINATION ${doc}
    RENAME LICENSE.icu OPTIONAL ${ARGN})
  # Other systems lack these files. tools/check_package refuses a package without them.
  install(CODE "include(\"${PROJECT_SOURCE_DIR}/cmake/bundle_libraries.cmake\")
    set(braid_doc \"\${CMAKE_INSTALL_PREFIX}/\")
    cmake_path(APPEND braid_doc \"${doc}\")
    foreach(package IN ITEMS ${compiled_packages})
      if(EXISTS /usr/share/doc/\${package}/copyright)
        braid_copy_license(\${package} \${braid_doc})
      endif()
    endforeach()" ${ARGN})
  if(BRAID_BUNDLE)
    install(CODE "braid_bundle(\"$<TARGET_FILE:braid>\" \"${lib}/braid\" \"${doc}\"
      \"${BRAID_PATCHELF}\" \"$<TARGET_FILE:braid_c>\")" ${ARGN})
  endif()
endfunction()

# A wheel consists of the components `python` and `wheel` (pyproject.toml).
braid_install_runtime(braid/bin braid/${CMAKE_INSTALL_LIBDIR} braid/licenses
  COMPONENT wheel EXCLUDE_FROM_ALL)
install(FILES python/braid_command.py DESTINATION . COMPONENT wheel EXCLUDE_FROM_ALL)
set(BRAID_MANUAL "" CACHE PATH "The site that `mkdocs build` has written, to install it")
if(BRAID_MANUAL)
  install(DIRECTORY ${BRAID_MANUAL}/ DESTINATION braid/manual COMPONENT wheel EXCLUDE_FROM_ALL)
endif()
if(SKBUILD)
  return()
endif()

braid_install_runtime(${CMAKE_INSTALL_BINDIR} ${CMAKE_INSTALL_LIBDIR} ${CMAKE_INSTALL_DOCDIR})
install(PROGRAMS tools/braid-verify-proof TYPE BIN)
if(TARGET braid-ros2)
  install(TARGETS braid-ros2 RUNTIME OPTIONAL)
endif()
if(BRAID_BUNDLE)
  foreach(program IN ITEMS braid braid-ros2)
    if(TARGET ${program})
      set_property(TARGET ${program} PROPERTY INSTALL_RPATH $ORIGIN/../${CMAKE_INSTALL_LIBDIR}/braid)
    endif()
  endforeach()
  set_property(TARGET braid_c PROPERTY INSTALL_RPATH $ORIGIN/braid)
endif()

braid_objects(objects engine)
get_property(header_objects GLOBAL PROPERTY BRAID_HEADER_OBJECTS)
if(BRAID_HAS_LEVELS)
  # A user's linker would take the cold objects of an archive first, and keep their copies of the
  # templates. One object, linked in order, has only the optimised copies.
  add_custom_command(OUTPUT braid.o DEPENDS braid_engine ${objects} COMMAND_EXPAND_LISTS VERBATIM
    COMMAND ${CMAKE_CXX_COMPILER} -r -nostdlib -o braid.o "${objects}"
    COMMENT "Linking the objects of libbraid.a")
  set(objects braid.o)
endif()
add_library(braid_library STATIC ${objects} ${header_objects})
set_target_properties(braid_library PROPERTIES OUTPUT_NAME braid LINKER_LANGUAGE CXX)
install(TARGETS braid_library braid_c)
install(DIRECTORY include/braid TYPE INCLUDE FILES_MATCHING PATTERN "*.h")

write_basic_package_version_file(braid-config-version.cmake COMPATIBILITY SameMinorVersion)
install(FILES cmake/braid-config.cmake ${PROJECT_BINARY_DIR}/braid-config-version.cmake
  DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/braid)
file(RELATIVE_PATH BRAID_PC_PREFIX /prefix/${CMAKE_INSTALL_LIBDIR}/pkgconfig /prefix)
foreach(module IN ITEMS braid braid-c)
  configure_file(cmake/${module}.pc.in ${module}.pc @ONLY)
  install(FILES ${PROJECT_BINARY_DIR}/${module}.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
endforeach()

# The program generates its manual page and completions (src/clients/cli/reference.h).
set(reference ${PROJECT_BINARY_DIR}/reference)
file(MAKE_DIRECTORY ${reference})
add_custom_command(OUTPUT ${reference}/braid.1 ${reference}/braid ${reference}/braid.fish
  COMMAND sh -ec "\"$@\" manual >braid.1; \"$@\" completion bash >braid; \"$@\" completion fish >braid.fish"
          sh ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:braid>
  DEPENDS braid WORKING_DIRECTORY ${reference} VERBATIM)
add_custom_target(braid_reference ALL DEPENDS ${reference}/braid.1)
install(FILES ${reference}/braid.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES ${reference}/braid DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
install(FILES ${reference}/braid.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
install(FILES deploy/braid.service DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples)
if(BRAID_MANUAL)
  install(DIRECTORY ${BRAID_MANUAL}/ DESTINATION ${CMAKE_INSTALL_DOCDIR}/html)
endif()

if(PROJECT_IS_TOP_LEVEL)
  # Exactly what `cmake --install` needs.
  add_custom_target(installable DEPENDS braid braid_library braid_c braid_reference)
  include(BraidPackage)
endif()
