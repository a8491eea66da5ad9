// The engine bbolt for keys.go.
package main

import bolt "go.etcd.io/bbolt"

func open(folder string) store {
	db, err := bolt.Open(folder+"/db", 0o600, nil)
	must(err)
	commit := func(puts map[string]string, gone string) error {
		return db.Update(func(tx *bolt.Tx) error {
			bucket, err := tx.CreateBucketIfNotExists([]byte("keys"))
			must(err)
			for key, value := range puts {
				must(bucket.Put([]byte(key), []byte(value)))
			}
			return bucket.Delete([]byte(gone))
		})
	}
	read := func(into map[string]string) error {
		return db.View(func(tx *bolt.Tx) error {
			for damage := range tx.Check() {
				must(damage)
			}
			return tx.ForEach(func(_ []byte, bucket *bolt.Bucket) error {
				return bucket.ForEach(func(key, value []byte) error {
					into[string(key)] = string(value)
					return nil
				})
			})
		})
	}
	return store{commit, read, nil, db.Close}
}
