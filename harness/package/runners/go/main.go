// kv-server IP PORT: ../kv/server.c in Go.
package main

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
)

func main() {
	listener, err := net.Listen("tcp", net.JoinHostPort(os.Args[1], os.Args[2]))
	if err != nil {
		log.Fatal(err)
	}
	registers := map[string]string{}
	for {
		client, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		if line, err := bufio.NewReader(client).ReadString('\n'); err == nil {
			key, value, write := strings.Cut(strings.TrimSpace(line), " ")
			if write {
				registers[key] = value
			} else if value = registers[key]; value == "" {
				value = "null"
			}
			fmt.Fprintln(client, value)
		}
		client.Close()
	}
}
