// kv PORT FOLDER: a store with one node and a file for each key. An interpreter would be too slow
// in an emulated machine. It syncs nothing if the file `way` says "lazy".
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void Respond(int client, int status, const char* text) {
  dprintf(client, "HTTP/1.1 %d -\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", status,
          strlen(text), text);
}

static void Serve(int client, int folder, int syncs) {
  char request[4096] = "", key[256] = "", value[256] = "";
  const char *body = NULL, *length = NULL;
  for (size_t size = 0; body == NULL || (length != NULL && strlen(body + 4) < atoi(length + 15));) {
    const ssize_t got = read(client, request + size, sizeof request - size - 1);
    if (got <= 0) return;
    size += got;
    body = strstr(request, "\r\n\r\n");
    length = strcasestr(request, "content-length:");
  }
  sscanf(request, "%*s /%255s", key);
  const int reads = request[0] == 'G';
  const int file = reads ? openat(folder, key, O_RDONLY)
                         : openat(folder, ".draft", O_WRONLY | O_CREAT | O_TRUNC, 0600);
  if (reads) {
    const int found = read(file, value, sizeof value - 1) > 0;
    Respond(client, found ? 200 : 404, found ? value : "no such key");
  } else {
    if (write(file, body + 4, strlen(body + 4)) < 0 || (syncs && fsync(file) != 0)) exit(1);
    if (renameat(folder, ".draft", folder, key) != 0 || (syncs && fsync(folder) != 0)) exit(1);
    Respond(client, 200, "OK");
  }
  close(file);
}

int main(int argc, char** argv) {
  char way[8] = "";
  if (argc != 3 || read(open("way", O_RDONLY), way, 4) < 0) return 2;
  const int folder = open(argv[2], O_RDONLY), door = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  const struct sockaddr_in at = {AF_INET, htons(atoi(argv[1])), {htonl(INADDR_LOOPBACK)}};
  signal(SIGPIPE, SIG_IGN);
  setsockopt(door, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (folder < 0 || bind(door, (const struct sockaddr*)&at, sizeof at) != 0) return 1;
  listen(door, 64);
  for (;;) {
    const int client = accept(door, NULL, NULL);
    Serve(client, folder, strcmp(way, "lazy") != 0);
    close(client);
  }
}
