/** Two bugs, of which one has a cause. */
public class Bugs {
  static int cut(int[] log) {
    return log[(int) ProcessHandle.current().pid()];
  }

  static int vote() {
    try {
      return Integer.parseInt("none");
    } catch (NumberFormatException error) {
      throw new IllegalStateException("voted without a term", error);
    }
  }

  public static void main(String[] words) {
    System.out.println(words[0].equals("cut") ? cut(new int[0]) : vote());
  }
}
