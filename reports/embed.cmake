# Writes the page's style and script to OUTPUT as C++ strings, with their SHA-256 digests for the
# page's content security policy. The build runs: cmake -DASSETS=dir -DOUTPUT=file -P embed.cmake
file(READ ${ASSETS}/report.css css)
set(script "'use strict';(() => {\n")
foreach(part data view gaps charts storm nodes timeline commands legend logs page)
  file(READ ${ASSETS}/${part}.js text)
  string(APPEND script "${text}")
endforeach()
string(APPEND script "})();\n")

# Compilers must accept string literals only up to 64 KiB, and join adjacent literals. So the text is
# split into pieces of 8,000 characters.
function(literal name text)
  string(LENGTH "${text}" length)
  set(pieces "")
  set(at 0)
  while(at LESS length)
    string(SUBSTRING "${text}" ${at} 8000 piece)
    string(APPEND pieces "R\"~~~(${piece})~~~\"\n")
    math(EXPR at "${at} + 8000")
  endwhile()
  string(SHA256 digest "${text}")
  set(result "inline constexpr char k${name}[] =\n${pieces};\ninline constexpr char k${name}Sha256[] = \"${digest}\";\n" PARENT_SCOPE)
endfunction()

literal(Css "${css}")
set(all "// Made from reports/assets by embed.cmake.\n#pragma once\nnamespace cleave {\n${result}")
file(READ ${ASSETS}/frame.js frame)
literal(FrameScript "'use strict';(() => {\n${frame}})();\n")
string(APPEND all "${result}")
literal(Script "${script}")
file(WRITE ${OUTPUT} "${all}${result}}  // namespace cleave\n")
