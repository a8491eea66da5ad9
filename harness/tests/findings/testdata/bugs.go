// Two bugs with one message, which only the frames below those of the logger tell apart.
package main

import (
	"log"
	"os"
)

func cut()  { log.Panicf("impossible state %d", os.Getpid()) }
func vote() { log.Panicf("impossible state %d", os.Getpid()) }

func main() {
	if os.Args[1] == "cut" {
		cut()
	}
	vote()
}
