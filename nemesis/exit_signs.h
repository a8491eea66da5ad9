// The errors with which servers usually end under a fault, for FaultInfo::exit_signs.
#pragma once

namespace cleave {

inline constexpr char kWordsOfFullDisk[] =
    R"(no space|enospc|disk (is )?full|out of (disk )?space|quota|sigbus|err\w*\W+(number )?28\b)";
inline constexpr char kWordsOfDiskError[] =
    R"(input/output error|\bi/?o error|\beio\b|sigbus|err\w*\W+(number )?5\b)";
inline constexpr char kWordsOfSocketError[] = "connection (reset|refused)|econn|broken pipe|epipe";
inline constexpr char kWordsOfDamage[] =
    R"(corrupt|checksum|crc|damaged|truncated|malformed|magic|\beof|end of file|no such file|)"
    "bad file format|decod|unmarshal|sigbus";
inline constexpr char kWordsOfKill[] = R"(killed|sigkill|signal 9\b|out of memory)";

}  // namespace cleave
