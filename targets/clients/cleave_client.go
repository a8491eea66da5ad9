// Package cleave is the loop of a client for Cleave, with its deadlines, reconnections and
// outcomes. See docs/your-own-client.md. No operation is ever retried.
package cleave

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"syscall"
	"time"
)

// Cleave replaces a client that answers late, so the answer must leave before the time is over.
const shareOfTimeout = 0.85

// The first connection gets all of this time. A later one gets a multiple of what the last one took,
// so that an attempt which a fault has stalled does not keep a quick driver away for long.
const mostTimeToConnect, connectMargin = 30 * time.Second, 3

// Op is one operation.
type Op struct {
	F     string          // the function, such as "write"
	Key   string          // "" if the data type has no keys; a number comes as its digits
	Value json.RawMessage // for json.Unmarshal
}

// Client is one connection. It may also have a method ServedBy() string, which names the node
// that it has chosen itself.
type Client interface {
	// Invoke returns the value of an `ok`, or false from a cas that found another value. After
	// any error but a *Fail, nobody knows whether the operation happened. A panic ends the
	// program, so that Cleave does not blame the store for a mistake in the client.
	Invoke(ctx context.Context, op Op) (any, error)
	// Close is called after an error, perhaps while Invoke still waits.
	Close() error
}

// Fail says that the operation did not happen, and never will.
type Fail struct {
	Code      string          // such as "mismatch" or "temporarily-unavailable"
	Text      string          // for people
	Observed  json.RawMessage // the value that a cas found
	Reconnect bool
}

func (f *Fail) Error() string { return f.Code + ": " + f.Text }

type response struct {
	ID       int64           `json:"id"`
	Type     string          `json:"type"`
	Value    any             `json:"value"`
	Error    string          `json:"error,omitempty"`
	Text     string          `json:"text,omitempty"`
	Observed json.RawMessage `json:"observed,omitempty"`
	Host     string          `json:"host,omitempty"`
	Reusable bool            `json:"reusable,omitempty"`
}

// within also ends in time if work ignores the context. Then late gets what work still returns.
func within[T any](ctx context.Context, work func() (T, error), late func(T)) (T, error) {
	var value, none T
	done := make(chan error, 1)
	go func() {
		var err error
		value, err = work()
		done <- err
	}()
	select {
	case err := <-done:
		return value, err
	case <-ctx.Done():
		go func() {
			if <-done == nil {
				late(value)
			}
		}()
		return none, ctx.Err()
	}
}

// connector makes the connections. An attempt may outlast several operations.
type connector struct {
	connect  func(context.Context) (Client, error)
	patience time.Duration
	pending  chan attempt // nil unless an attempt is under way
}

type attempt struct {
	client   Client
	err      error
	patience time.Duration // for the next one
}

func (c *connector) begin(leastTime time.Duration) {
	began, patience, pending := time.Now(), c.patience, make(chan attempt, 1)
	if leastTime < patience {
		leastTime = patience
	}
	c.pending = pending
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), leastTime)
		defer cancel()
		client, err := within(ctx, func() (Client, error) { return c.connect(ctx) },
			func(late Client) { late.Close() })
		// A refusal does not show how long it takes to connect.
		if err == nil || ctx.Err() != nil {
			patience = connectMargin * time.Since(began)
		}
		if patience > mostTimeToConnect {
			patience = mostTimeToConnect
		}
		pending <- attempt{client, err, patience}
	}()
}

// client waits at most until the end of the operation.
func (c *connector) client(ctx context.Context) (Client, error) {
	isOwn := c.pending == nil
	if isOwn {
		end, _ := ctx.Deadline()
		c.begin(time.Until(end))
	}
	select {
	case ended := <-c.pending:
		c.pending, c.patience = nil, ended.patience
		if !isOwn && errors.Is(ended.err, context.DeadlineExceeded) {
			return c.client(ctx) // A later operation gets its own attempt.
		}
		return ended.client, ended.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

var logged = map[string]bool{}

// outcomeOf returns the response after an error, and whether to connect again.
func outcomeOf(ctx context.Context, err error, sent bool) (response, bool) {
	var fail *Fail
	if errors.As(err, &fail) {
		r := response{Type: "fail", Error: fail.Code, Text: fail.Text, Observed: fail.Observed}
		return r, fail.Reconnect
	}
	r := response{Type: "info", Error: "crash", Text: err.Error(), Reusable: true}
	switch {
	case !sent:
		r = response{Type: "fail", Error: "unreachable", Text: err.Error()}
	case ctx.Err() != nil || os.IsTimeout(err):
		r.Error = "timeout"
	case errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE):
		r.Error = "connection-closed"
	}
	if !logged[r.Error] {
		logged[r.Error] = true
		log.Print(err)
	}
	return r, true
}

// Serve answers requests until the input ends. What anybody prints from now on goes to standard
// error. The context of connect ends when it returns, so the connection must not keep it.
func Serve(connect func(ctx context.Context) (Client, error)) {
	output, err := syscall.Dup(1)
	if err != nil {
		log.Fatal("cannot reserve standard output")
	}
	// macOS has no Dup3, and Linux on ARM has no Dup2. Dup takes the lowest number that is free.
	syscall.Close(1)
	if number, err := syscall.Dup(2); err != nil || number != 1 {
		log.Fatal("cannot redirect standard output")
	}
	requests, responses := json.NewDecoder(os.Stdin), json.NewEncoder(os.NewFile(uintptr(output), ""))
	var client Client
	connections := &connector{connect: connect, patience: mostTimeToConnect}
	for {
		var request struct {
			ID         int64
			F          string
			Key, Value json.RawMessage
			Timeout    float64 `json:"timeout_ms"`
		}
		if err := requests.Decode(&request); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		op := Op{F: request.F, Value: request.Value}
		if json.Unmarshal(request.Key, &op.Key) != nil {
			op.Key = string(request.Key)
		}
		limit := time.Duration(request.Timeout * shareOfTimeout * float64(time.Millisecond))
		var r response
		r, client = answer(client, connections, op, limit)
		r.ID = request.ID
		if err := responses.Encode(r); err != nil {
			log.Fatal(err)
		}
	}
}

// answer also returns the client for the next operation, or nil.
func answer(client Client, connections *connector, op Op, limit time.Duration) (response, Client) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	if client == nil {
		var err error
		if client, err = connections.client(ctx); err != nil {
			r, _ := outcomeOf(ctx, err, false)
			return r, nil
		}
	}
	value, err := within(ctx, func() (any, error) { return client.Invoke(ctx, op) }, func(any) {})
	if err == nil && op.F == "cas" && value == false {
		err = &Fail{Code: "mismatch"}
	}
	r, reconnect := response{Type: "ok", Value: value}, false
	if err != nil {
		r, reconnect = outcomeOf(ctx, err, true)
	}
	if named, ok := client.(interface{ ServedBy() string }); ok && ctx.Err() == nil {
		r.Host = named.ServedBy()
	}
	if reconnect {
		go client.Close()
		return r, nil
	}
	return r, client
}
