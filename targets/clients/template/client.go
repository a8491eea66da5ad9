// client IP PORT: the operations of @NAME@. See docs/your-own-client.md.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"syscall"

	"client/cleave"
)

type client struct{ http http.Client }

// Connect with your driver here, and switch its retries off.
func connect(ctx context.Context) (cleave.Client, error) {
	return &client{http.Client{Transport: &http.Transport{}}}, nil
}

func (c *client) Close() error {
	c.http.CloseIdleConnections()
	return nil
}

func (c *client) post(ctx context.Context, key string, body map[string]any) (json.RawMessage, error) {
	text, _ := json.Marshal(body)
	url := "http://" + net.JoinHostPort(os.Args[1], os.Args[2]) + "/" + key
	request, _ := http.NewRequestWithContext(ctx, "POST", url, bytes.NewReader(text))
	response, err := c.http.Do(request)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return nil, &cleave.Fail{Code: "connection-refused"}
	} else if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	return io.ReadAll(response.Body)
}

func (c *client) Invoke(ctx context.Context, op cleave.Op) (any, error) {
	switch op.F {
	case "read":
		return c.post(ctx, op.Key, map[string]any{})
	case "write":
		_, err := c.post(ctx, op.Key, map[string]any{"set": op.Value})
		return nil, err
	case "cas":
		var value [2]json.RawMessage
		if err := json.Unmarshal(op.Value, &value); err != nil {
			panic(err)
		}
		old, err := c.post(ctx, op.Key, map[string]any{"if": value[0], "set": value[1]})
		if err == nil && !bytes.Equal(old, value[0]) {
			err = &cleave.Fail{Code: "mismatch", Observed: old}
		}
		return nil, err
	}
	panic("the client has no " + op.F)
}

func main() { cleave.Serve(connect) }
