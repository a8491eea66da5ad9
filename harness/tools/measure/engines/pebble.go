// The engine Pebble for keys.go.
package main

import (
	"context"

	"github.com/cockroachdb/pebble/v2"
)

func open(folder string) store {
	db, err := pebble.Open(folder, &pebble.Options{MemTableSize: 65536})
	must(err)
	commit := func(puts map[string]string, gone string) error {
		batch := db.NewBatch()
		for key, value := range puts {
			must(batch.Set([]byte(key), []byte(value), nil))
		}
		must(batch.Delete([]byte(gone), nil))
		return batch.Commit(pebble.Sync)
	}
	read := func(into map[string]string) error {
		pair, err := db.NewIter(nil)
		must(err)
		for pair.First(); pair.Valid(); pair.Next() {
			into[string(pair.Key())] = string(pair.Value())
		}
		return pair.Close()
	}
	compact := func() error {
		return db.Compact(context.Background(), []byte("a"), []byte("z"), false)
	}
	return store{commit, read, compact, db.Close}
}
