// Keys ENGINE setup|run|check DIR [LINES]: the workload and the check of keys.py.
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

public interface Keys {
  void open(String folder) throws Exception;

  void commit(Map<String, String> puts, String gone) throws Exception;

  void read(Map<String, String> into) throws Exception;

  void compact() throws Exception;

  void close() throws Exception;

  static Map<String, String> puts(int number) {
    var puts = new TreeMap<>(Map.of("n", "" + number));
    int[] sizes = {100, 700, 5000};
    for (int i = 0; i < sizes.length; i++) {
      puts.put("k" + (number * 5 + i) % 16, (number + ".").repeat(sizes[i]).substring(0, sizes[i]));
    }
    return puts;
  }

  static String gone(int number) {
    return "k" + (number * 5 + 9) % 16;
  }

  static void check(Map<String, String> pairs, int held, String lines) throws Exception {
    for (String line : Files.readAllLines(Path.of(lines))) {
      if (held < Integer.parseInt(line.split(" ")[1])) {
        throw new Exception("the store was " + line + ", but it is at " + held);
      }
    }
    var right = new TreeMap<String, String>();
    for (int number = 1; number <= held; number++) {
      right.putAll(puts(number));
      right.remove(gone(number));
    }
    if (!right.equals(pairs)) throw new Exception("the store is not as after commit " + held);
  }

  static void main(String[] words) throws Exception {
    var store = (Keys) Class.forName(words[0]).getConstructor().newInstance();
    var pairs = new TreeMap<String, String>();
    store.open(words[2]);
    store.read(pairs);
    int held = Integer.parseInt(pairs.getOrDefault("n", "0"));
    if (words[1].equals("check")) check(pairs, held, words[3]);
    for (int step = 1; words[1].equals("run") && step <= 10; step++) {
      store.commit(puts(held + step), gone(held + step));
      System.out.println("committed " + (held + step));
      if (step % 4 == 0) store.compact();
      if (step == 6) {
        store.close();
        store.open(words[2]);
      }
    }
    store.close();
  }
}
