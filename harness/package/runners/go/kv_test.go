// An example: one test passes, one fails, and one is skipped.
package main

import (
	"os/exec"
	"testing"

	"kv/cleavetest"
)

func buildServer(t *testing.T) string {
	program := t.TempDir() + "/kv-server"
	if output, err := exec.Command("go", "build", "-o", program).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	return program
}

func TestIsLinearizable(t *testing.T) {
	t.Parallel()
	cleavetest.Valid(t, "test", "../kv/kv.json", "--bin", buildServer(t),
		"--nemesis", "none", "--ops", "200", "--concurrency", "2")
}

// This fails, because kv keeps nothing on disk.
func TestSurvivesKills(t *testing.T) {
	t.Parallel()
	cleavetest.Valid(t, "test", "../kv/kv.json", "--bin", buildServer(t),
		"--nemesis", "kill", "--nemesis-interval", "500ms", "--concurrency", "2")
}

// This is skipped until somebody runs `cleave install etcd --release 3.4.16`.
func TestAnOldEtcdForComparison(t *testing.T) {
	cleavetest.Valid(t, "test", "etcd", "--release", "3.4.16", "--time-limit", "10s")
}
