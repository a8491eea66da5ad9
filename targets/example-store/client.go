// client IP PORT: client.py in Go. It replaces client.go of `cleave init --language go`.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"os"

	"client/cleave"
)

type client struct {
	net.Conn
	replies *json.Decoder
}

func (c client) Invoke(_ context.Context, op cleave.Op) (any, error) {
	request := map[string]any{"f": op.F, "key": op.Key, "value": op.Value}
	if err := json.NewEncoder(c).Encode(request); err != nil {
		return nil, err
	}
	var reply struct {
		Type, Error     string
		Value, Observed json.RawMessage
	}
	if err := c.replies.Decode(&reply); err != nil {
		return nil, err
	}
	switch reply.Type {
	case "ok":
		return reply.Value, nil
	case "fail":
		return nil, &cleave.Fail{Code: reply.Error, Observed: reply.Observed}
	}
	return nil, errors.New(reply.Error)
}

func main() {
	cleave.Serve(func(ctx context.Context) (cleave.Client, error) {
		node, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(os.Args[1], os.Args[2]))
		return client{node, json.NewDecoder(node)}, err
	})
}
