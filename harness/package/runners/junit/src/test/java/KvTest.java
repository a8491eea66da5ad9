// An example: one test passes, one fails, and one is skipped.
import static org.junit.jupiter.api.Assertions.assertEquals;

import cleave.Cleave;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KvTest {
  private static Path server;

  @BeforeAll
  static void buildServer(@TempDir Path folder) throws Exception {
    server = folder.resolve("kv-server");
    Process compiler = new ProcessBuilder("cc", "-o", server.toString(), "../kv/server.c").start();
    assertEquals(0, compiler.waitFor());
  }

  @Test
  void isLinearizable() throws Exception {
    Cleave.valid("test", "../kv/kv.json", "--bin", server, "--nemesis", "none", "--ops", 200,
        "--concurrency", 2);
  }

  // This fails, because kv keeps nothing on disk.
  @Test
  void survivesKills() throws Exception {
    Cleave.valid("test", "../kv/kv.json", "--bin", server, "--nemesis", "kill",
        "--nemesis-interval", "500ms", "--concurrency", 2);
  }

  // This is skipped until somebody runs `cleave install etcd --release 3.4.16`.
  @Test
  void anOldEtcdForComparison() throws Exception {
    Cleave.valid("test", "etcd", "--release", "3.4.16", "--time-limit", "10s");
  }
}
