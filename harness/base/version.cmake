# Writes OUTPUT, which defines version.h, at every build. The commit's time comes before its
# hash, so that dpkg takes a later build for an upgrade. Without git there is only the RELEASE.
set(version ${RELEASE})
if(EXISTS ${SOURCE}/.git)
  set(ENV{TZ} UTC)
  execute_process(COMMAND git -C ${SOURCE} log -1 --no-show-signature --abbrev=7 --format=+%cd.%h
    --date=format-local:%Y%m%d%H%M OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  execute_process(COMMAND git -C ${SOURCE} --no-optional-locks status --porcelain --untracked-files=no
    OUTPUT_VARIABLE changes ERROR_QUIET)
  string(APPEND version "${commit}")
  if(commit AND changes)
    string(APPEND version .dirty)
  endif()
endif()
file(CONFIGURE OUTPUT ${OUTPUT} CONTENT "namespace cleave {
const char* CleaveVersion() { return \"${version}\"; }
const char* CleaveOptimisation() { return \"${OPTIMISE}\"; }
}
")
