// Checks a history of registers in Cleave's JSON lines with Porcupine, to compare the two as whole
// processes. It is called like `cleave check FILE`, ignores all options, and has the same exit
// codes. It knows read, write and cas of positive numbers.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"math"
	"os"

	"github.com/anishathalye/porcupine"
)

type event struct {
	Process      int
	Type, F, Key string
	Value        json.RawMessage
}

// Values are positive, so 0 stands for null.
type request struct {
	f, outcome string
	old, value int
}

func step(state, input, _ any) (bool, any) {
	held, r := state.(int), input.(request)
	switch {
	case r.f == "read":
		return held == r.value, held
	case r.f == "write" || (held == r.old && r.outcome != "fail"):
		return true, r.value
	case r.outcome == "fail":
		return held != r.old, held
	}
	return r.outcome == "info", held
}

func must(err error) {
	if err != nil {
		log.Print(err)
		os.Exit(255)
	}
}

func decode(e event) request {
	r := request{f: e.F, outcome: e.Type}
	if e.F != "cas" {
		must(json.Unmarshal(e.Value, &r.value))
		return r
	}
	var pair [2]int
	must(json.Unmarshal(e.Value, &pair))
	r.old, r.value = pair[0], pair[1]
	return r
}

func main() {
	file, err := os.Open(os.Args[2])
	must(err)
	calls := map[int]int64{}
	byKey := map[string][]porcupine.Operation{}
	lines := bufio.NewScanner(file)
	for now := int64(0); lines.Scan(); now++ {
		var e event
		must(json.Unmarshal(lines.Bytes(), &e))
		if e.Type == "invoke" {
			calls[e.Process] = now
		} else if e.Type != "info" || e.F != "read" {
			op := porcupine.Operation{Input: decode(e), Call: calls[e.Process], Return: now}
			if e.Type == "info" {
				op.Return = math.MaxInt64
			}
			byKey[e.Key] = append(byKey[e.Key], op)
		}
	}
	must(lines.Err())
	model := porcupine.Model{
		Init: func() any { return 0 },
		Step: step,
		Hash: func(state any) uint64 { return uint64(state.(int)) },
	}
	for _, operations := range byKey {
		if !porcupine.CheckOperations(model, operations) {
			os.Exit(1)
		}
	}
}
