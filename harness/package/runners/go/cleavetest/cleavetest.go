// Package cleavetest runs Cleave as a part of a test.
//
//	func TestSurvivesKills(t *testing.T) {
//		cleavetest.Valid(t, "test", "kv.json", "--bin", server, "--nemesis", "kill")
//	}
//
// CLEAVE_PROGRAM names the program, and CLEAVE_STORE the folder for the runs. A test that
// cannot run is skipped, and fails in CI. Each run gets a new seed, unless
// --seed or CLEAVE_SEED has one.
package cleavetest

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"
)

// Result is what --json prints.
type Result struct {
	Status, Message, Report, Directory string
	Anomalies                          []struct{ Name, Kind, Explanation string }
	// LeftOut has the requested faults that this machine cannot inject.
	LeftOut struct {
		Impossible []struct{ Fault, Cause string }
	} `json:"left_out"`
}

// The option that keeps the files of each command apart from those of other tests.
var folderOptions = map[string]string{
	"test": "--store", "explore": "--store", "replay": "--output", "check": "--directory",
	"suite": "--output"}

func skip(t testing.TB, reason string) {
	t.Helper()
	// Jenkins and TeamCity set BUILD_NUMBER, and Azure Pipelines TF_BUILD.
	for _, name := range []string{"CI", "BUILD_NUMBER", "TF_BUILD"} {
		if value := os.Getenv(name); value != "" && value != "0" && value != "false" {
			t.Fatal(reason)
		}
	}
	t.Skip(reason)
}

func has(words []string, options ...string) bool {
	for _, word := range words {
		for _, option := range options {
			if word == option || strings.HasPrefix(word, option+"=") {
				return true
			}
		}
	}
	return false
}

// seedFor gives no seed to a suite run that may be resumed or merged, which chooses its own.
func seedFor(command string, words []string) string {
	if command == "replay" || command == "check" ||
		has(words, "--seed", "--history", "--output", "--shard") {
		return ""
	}
	if seed := os.Getenv("CLEAVE_SEED"); seed != "" {
		return seed
	}
	return strconv.FormatInt(time.Now().UnixMicro()%1e9, 10)
}

// preventCaching keeps `go test` from reusing this result. Go knows only the files that the test's
// own process opens, so it would miss a change of the server, and each run tries other faults
// anyway. Go caches no result whose log of opened files is missing.
func preventCaching(t testing.TB) {
	t.Helper()
	log := flag.Lookup("test.testlogfile")
	if log == nil || log.Value.String() == "" {
		return
	}
	if err := os.Remove(log.Value.String()); err != nil && !os.IsNotExist(err) {
		t.Fatalf("go test would cache this result, so run it with -count=1: %v", err)
	}
}

// Valid is Run, and fails the test unless the verdict is valid.
func Valid(t testing.TB, command string, arguments ...string) Result {
	t.Helper()
	result := Run(t, command, arguments...)
	if result.Status != "valid" {
		t.Fatal(result.Message)
	}
	return result
}

// Run runs test, explore, suite, replay or check. It skips the test if this machine cannot run it.
// The files of the run are kept if the test fails. `go test` never caches a package that calls it.
func Run(t testing.TB, command string, arguments ...string) Result {
	t.Helper()
	preventCaching(t)
	program, store := os.Getenv("CLEAVE_PROGRAM"), os.Getenv("CLEAVE_STORE")
	if program == "" {
		program = "cleave"
		if _, err := exec.LookPath(program); err != nil {
			skip(t, "cleave is not in PATH")
		}
	}
	if store == "" {
		store = os.TempDir()
	}
	if err := os.MkdirAll(store, 0o777); err != nil {
		t.Fatal(err)
	}
	folder, err := os.MkdirTemp(store, "cleave-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if !t.Failed() {
			os.RemoveAll(folder)
		}
	})
	words := []string{command, "--json"}
	if !has(arguments, folderOptions[command], "--history") {
		words = append(words, folderOptions[command], folder)
	}
	if seed := seedFor(command, arguments); seed != "" {
		words = append(words, "--seed", seed)
		t.Log("seed: CLEAVE_SEED=" + seed)
	}
	words = append(words, arguments...)
	var text bytes.Buffer
	cleave := exec.Command(program, words...)
	cleave.Stderr = &text
	// If `go test` ends at its timeout, Cleave notices that the pipe is closed, and ends by itself.
	output, err := cleave.Output()
	if err != nil {
		t.Log(text.String())
	}
	// `check` has a result for each path.
	for results := json.NewDecoder(bytes.NewReader(output)); results.More(); {
		var result Result
		if results.Decode(&result) != nil {
			break
		}
		if result.Status == "unsupported" {
			skip(t, result.Message)
		}
		if result.Status == "valid" && len(result.LeftOut.Impossible) > 0 {
			t.Log(result.Message)
		}
		if result.Status != "valid" || err == nil && !results.More() {
			return result
		}
	}
	t.Fatalf("%s %s: %v", program, command, err)
	return Result{}
}
