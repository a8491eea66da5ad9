// The engine RocksDB for Keys.java.
import java.util.Map;
import org.rocksdb.*;

public class Rocks implements Keys {
  private RocksDB db;

  public void open(String folder) throws Exception {
    RocksDB.loadLibrary();
    db = RocksDB.open(new Options().setCreateIfMissing(true).setWriteBufferSize(65536), folder);
  }

  public void commit(Map<String, String> puts, String gone) throws Exception {
    var batch = new WriteBatch();
    for (var pair : puts.entrySet()) batch.put(pair.getKey().getBytes(), pair.getValue().getBytes());
    batch.remove(gone.getBytes());
    db.write(new WriteOptions().setSync(true), batch);
  }

  public void read(Map<String, String> into) throws Exception {
    try (var pair = db.newIterator()) {
      for (pair.seekToFirst(); pair.isValid(); pair.next()) {
        into.put(new String(pair.key()), new String(pair.value()));
      }
      pair.status();
    }
  }

  public void compact() throws Exception {
    db.compactRange();
  }

  public void close() {
    db.close();
  }
}
