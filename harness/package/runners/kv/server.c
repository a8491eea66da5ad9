// kv-server IP PORT: registers in memory. The line "KEY VALUE" writes, and the line "KEY" reads.
#include <arpa/inet.h>
#include <search.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int main(int argc, char** argv) {
  if (argc != 3) return 2;
  struct sockaddr_in address = {.sin_family = AF_INET,
                                .sin_port = htons(atoi(argv[2])),
                                .sin_addr = {inet_addr(argv[1])}};
  const int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (struct sockaddr*)&address, sizeof address) || listen(listener, 128)) return 1;
  signal(SIGPIPE, SIG_IGN);
  hcreate(100000);
  for (FILE* client; (client = fdopen(accept(listener, NULL, NULL), "r")); fclose(client)) {
    char line[128], key[64], value[64];
    const int words = fgets(line, sizeof line, client) ? sscanf(line, "%63s %63s", key, value) : 0;
    if (words < 1) continue;
    ENTRY* entry = hsearch((ENTRY){key, NULL}, FIND);
    if (!entry) entry = hsearch((ENTRY){strdup(key), strcpy(malloc(sizeof value), "null")}, ENTER);
    if (words == 2) strcpy(entry->data, value);
    dprintf(fileno(client), "%s\n", (char*)entry->data);
  }
  return 1;
}
