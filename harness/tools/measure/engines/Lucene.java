// The engine Lucene 4 for Keys.java.
import java.io.File;
import java.util.Map;
import org.apache.lucene.document.*;
import org.apache.lucene.index.*;
import org.apache.lucene.store.NIOFSDirectory;
import org.apache.lucene.util.Version;

public class Lucene implements Keys {
  private IndexWriter writer;

  public void open(String folder) throws Exception {
    var settings = new IndexWriterConfig(Version.LUCENE_47, null);
    writer = new IndexWriter(new NIOFSDirectory(new File(folder)), settings);
  }

  public void commit(Map<String, String> puts, String gone) throws Exception {
    for (var pair : puts.entrySet()) {
      var document = new Document();
      document.add(new StringField("k", pair.getKey(), Field.Store.YES));
      document.add(new StoredField("v", pair.getValue()));
      writer.updateDocument(new Term("k", pair.getKey()), document);
    }
    writer.deleteDocuments(new Term("k", gone));
    writer.commit();
  }

  public void read(Map<String, String> into) throws Exception {
    try (var reader = DirectoryReader.open(writer, true)) {
      var live = MultiFields.getLiveDocs(reader);
      for (int i = 0; i < reader.maxDoc(); i++) {
        if (live != null && !live.get(i)) continue;
        into.put(reader.document(i).get("k"), reader.document(i).get("v"));
      }
    }
  }

  public void compact() throws Exception {
    writer.forceMerge(1);
  }

  public void close() throws Exception {
    writer.close();
  }
}
