// The client of languages_test.py, which says what it does.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"client/cleave"
)

type client int

func (client) Close() error     { return nil }
func (client) ServedBy() string { return "n2" }

func (c client) Invoke(_ context.Context, op cleave.Op) (any, error) {
	switch {
	case op.F == "read":
		fmt.Println("noise")
		return c, nil
	case op.F == "txn":
		return []any{op.Key, op.Value}, nil
	case op.Key == "empty":
		return nil, &cleave.Fail{Code: "mismatch", Observed: []byte("null")}
	case op.F == "cas":
		return false, nil
	case op.Key == "typo":
		panic("typo")
	case op.Key == "hang":
		time.Sleep(time.Hour)
	}
	return nil, map[string]error{
		"fail":     &cleave.Fail{Code: "conflict"},
		"definite": fmt.Errorf("wrapped: %w", &cleave.Fail{Code: "abort", Reconnect: true}),
		"other":    errors.New("other"),
		"reset":    syscall.ECONNRESET,
	}[op.Key]
}

func main() {
	cleave.Serve(func(context.Context) (cleave.Client, error) {
		earlier, _ := os.ReadFile("connections")
		os.WriteFile("connections", append(earlier, '.'), 0o666)
		if _, err := os.Stat("refuse"); err == nil {
			return nil, syscall.ECONNREFUSED
		}
		if _, err := os.Stat("stall"); err == nil {
			time.Sleep(time.Hour)
		}
		for _, err := os.Stat("slow"); err == nil; _, err = os.Stat("slow") {
			time.Sleep(10 * time.Millisecond)
		}
		return client(len(earlier) + 1), nil
	})
}
