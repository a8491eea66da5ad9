// The engine BuntDB for keys.go.
package main

import "github.com/tidwall/buntdb"

func open(folder string) store {
	db, err := buntdb.Open(folder + "/db")
	must(err)
	must(db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always}))
	commit := func(puts map[string]string, gone string) error {
		return db.Update(func(tx *buntdb.Tx) error {
			for key, value := range puts {
				_, _, err := tx.Set(key, value, nil)
				must(err)
			}
			if _, err := tx.Delete(gone); err != buntdb.ErrNotFound {
				return err
			}
			return nil
		})
	}
	read := func(into map[string]string) error {
		return db.View(func(tx *buntdb.Tx) error {
			return tx.Ascend("", func(key, value string) bool {
				into[key] = value
				return true
			})
		})
	}
	return store{commit, read, db.Shrink, db.Close}
}
