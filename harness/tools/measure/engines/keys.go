// keys setup|run|check DIR [LINES]: the workload and the check of keys.py. Another file of this
// folder gives it an engine.
package main

import (
	"fmt"
	"maps"
	"os"
	"strconv"
	"strings"
)

type store struct {
	commit  func(puts map[string]string, gone string) error
	read    func(into map[string]string) error
	compact func() error
	close   func() error
}

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func changes(number int) (map[string]string, string) {
	puts := map[string]string{"n": strconv.Itoa(number)}
	for i, size := range []int{100, 700, 5000} {
		puts[fmt.Sprint("k", (number*5+i)%16)] = strings.Repeat(fmt.Sprint(number, "."), size)[:size]
	}
	return puts, fmt.Sprint("k", (number*5+9)%16)
}

func check(pairs map[string]string, held int, file string) {
	lines, err := os.ReadFile(file)
	must(err)
	for word := range strings.FieldsSeq(string(lines)) {
		if promised, _ := strconv.Atoi(word); held < promised {
			must(fmt.Errorf("commit %d was acknowledged, but the store is at %d", promised, held))
		}
	}
	right := map[string]string{}
	for number := 1; number <= held; number++ {
		puts, gone := changes(number)
		maps.Copy(right, puts)
		delete(right, gone)
	}
	if !maps.Equal(pairs, right) {
		must(fmt.Errorf("the store is not as it was after commit %d", held))
	}
}

func main() {
	verb, folder := os.Args[1], os.Args[2]
	db, pairs := open(folder), map[string]string{}
	must(db.read(pairs))
	held, _ := strconv.Atoi(pairs["n"])
	if verb == "check" {
		check(pairs, held, os.Args[3])
	}
	for step := 1; verb == "run" && step <= 10; step++ {
		must(db.commit(changes(held + step)))
		fmt.Println("committed", held+step)
		if step%4 == 0 && db.compact != nil {
			must(db.compact())
		}
		if step == 6 {
			must(db.close())
			db = open(folder)
		}
	}
	must(db.close())
}
