// The engine goleveldb for keys.go.
package main

import (
	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/syndtr/goleveldb/leveldb/util"
)

func open(folder string) store {
	db, err := leveldb.OpenFile(folder, &opt.Options{WriteBuffer: 65536})
	must(err)
	commit := func(puts map[string]string, gone string) error {
		batch := new(leveldb.Batch)
		for key, value := range puts {
			batch.Put([]byte(key), []byte(value))
		}
		batch.Delete([]byte(gone))
		return db.Write(batch, &opt.WriteOptions{Sync: true})
	}
	read := func(into map[string]string) error {
		pair := db.NewIterator(nil, nil)
		defer pair.Release()
		for pair.Next() {
			into[string(pair.Key())] = string(pair.Value())
		}
		return pair.Error()
	}
	return store{commit, read, func() error { return db.CompactRange(util.Range{}) }, db.Close}
}
