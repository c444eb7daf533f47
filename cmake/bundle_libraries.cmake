# SPDX-License-Identifier: Apache-2.0
# BRAID_BUNDLE, at install time: copies the system libraries of PROGRAM to LIB and their licences to
# DOC. Without PATCHELF it copies only the licences, because auditwheel adds a wheel's libraries.
function(braid_bundle program lib doc patchelf)
  set(lib ${CMAKE_INSTALL_PREFIX}/${lib})
  set(doc $ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}/${doc})
  # OpenSSL must be the system's, which libcurl and libpq load into the same process.
  file(GET_RUNTIME_DEPENDENCIES EXECUTABLES ${program} RESOLVED_DEPENDENCIES_VAR libraries
    PRE_EXCLUDE_REGEXES "^ld-" "^lib(c|m|dl|rt|pthread|gcc_s|stdc\\+\\+|z|ssl|crypto)\\.so")
  foreach(library IN LISTS libraries)
    cmake_path(GET library FILENAME name)
    execute_process(COMMAND dpkg-query --search "*/${name}" OUTPUT_VARIABLE owner
      COMMAND_ERROR_IS_FATAL ANY)
    string(REGEX MATCH "^[^:]+" package "${owner}")
    file(COPY_FILE /usr/share/doc/${package}/copyright ${doc}/LICENSE.${package})
    if(patchelf)
      file(INSTALL ${library} DESTINATION ${lib} FOLLOW_SYMLINK_CHAIN)
      execute_process(COMMAND ${patchelf} --set-rpath $ORIGIN $ENV{DESTDIR}${lib}/${name}
        COMMAND_ERROR_IS_FATAL ANY)
    endif()
  endforeach()
endfunction()
