# SPDX-License-Identifier: Apache-2.0
# Copies system libraries and their licences into an installation. The install rules include this
# file, and tools/repair_wheel runs it as a script.

# Copies the copyright file of a Debian package to DOC, with the licence texts that it cites.
function(braid_copy_license package doc)
  set(copyright /usr/share/doc/${package}/copyright)
  string(REGEX REPLACE "-dev$" "" name ${package})
  file(REAL_PATH ${copyright} copyright)
  file(INSTALL DESTINATION ${doc} TYPE FILE MESSAGE_NEVER RENAME LICENSE.${name} FILES ${copyright})
  file(READ ${copyright} text)
  string(REGEX MATCHALL "common-licenses/[A-Za-z0-9.-]*[A-Za-z0-9]" citations "${text}")
  if(citations MATCHES "LGPL(-3)?(;|$)")
    list(APPEND citations common-licenses/GPL-3)  # the LGPL 3 only adds to it
  endif()
  list(REMOVE_DUPLICATES citations)
  foreach(cited IN LISTS citations)
    if(EXISTS /usr/share/${cited})
      file(REAL_PATH /usr/share/${cited} source)
      cmake_path(GET cited FILENAME name)
      file(INSTALL DESTINATION ${doc}/common-licenses TYPE FILE MESSAGE_NEVER RENAME ${name}
        FILES ${source})
    endif()
  endforeach()
  set(CMAKE_INSTALL_MANIFEST_FILES ${CMAKE_INSTALL_MANIFEST_FILES} PARENT_SCOPE)
endfunction()

# braid_license_libraries(DOC LIBRARY…): copies their licences to DOC, and lists their sources.
function(braid_license_libraries doc)
  set(sources)
  foreach(library IN LISTS ARGN)
    cmake_path(GET library FILENAME name)
    execute_process(COMMAND dpkg-query --search "*/${name}" OUTPUT_VARIABLE owner
      COMMAND_ERROR_IS_FATAL ANY)
    string(REGEX MATCH "^[^:]+" package "${owner}")
    braid_copy_license(${package} ${doc})
    execute_process(COMMAND dpkg-query -W -f [[${source:Package}=${source:Version}\n]] ${package}
      OUTPUT_VARIABLE source COMMAND_ERROR_IS_FATAL ANY)
    list(APPEND sources ${source})
  endforeach()
  list(REMOVE_DUPLICATES sources)
  file(WRITE $ENV{DESTDIR}${doc}/SOURCES ${sources})
endfunction()

# BRAID_BUNDLE: copies the system libraries of PROGRAM, and of a further argument if that library
# was built, to LIB and their licences to DOC. Without PATCHELF it copies only the licences.
function(braid_bundle program lib doc patchelf)
  set(lib ${CMAKE_INSTALL_PREFIX}/${lib})
  if(EXISTS "${ARGN}")
    list(APPEND program ${ARGN})
  endif()
  # OpenSSL must be the system's, which libcurl and libpq load into the same process.
  file(GET_RUNTIME_DEPENDENCIES EXECUTABLES ${program} RESOLVED_DEPENDENCIES_VAR libraries
    PRE_EXCLUDE_REGEXES "^ld-" "^lib(c|m|dl|rt|pthread|gcc_s|stdc\\+\\+|z|ssl|crypto)\\.so")
  braid_license_libraries(${CMAKE_INSTALL_PREFIX}/${doc} ${libraries})
  if(NOT patchelf)
    return()
  endif()
  foreach(library IN LISTS libraries)
    cmake_path(GET library FILENAME name)
    file(INSTALL ${library} DESTINATION ${lib} FOLLOW_SYMLINK_CHAIN)
    execute_process(COMMAND ${patchelf} --set-rpath $ORIGIN $ENV{DESTDIR}${lib}/${name}
      COMMAND_ERROR_IS_FATAL ANY)
  endforeach()
endfunction()

if(CMAKE_SCRIPT_MODE_FILE STREQUAL CMAKE_CURRENT_LIST_FILE)
  braid_license_libraries(${DOC} ${LIBRARIES})
endif()
