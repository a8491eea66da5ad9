// JSON for clients in Java, because the JDK has none.
package cleave;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

public final class Json {
  private static final String ESCAPES = "\"\\/bfnrt";
  private static final String ESCAPED = "\"\\/\b\f\n\r\t";

  private final String text;
  private int at;

  private Json(String text) {
    this.text = text;
  }

  /**
   * Returns null, a Boolean, a Long, a Double, a String, a List or a Map. Throws
   * IllegalArgumentException if the text is no JSON.
   */
  public static Object parse(String text) {
    Json reader = new Json(text);
    try {
      Object value = reader.value();
      if (text.substring(reader.at).isBlank()) {
        return value;
      }
    } catch (IndexOutOfBoundsException | NumberFormatException wrong) {
      throw reader.refusal();
    }
    throw reader.refusal();
  }

  /** Takes the same types, and also other numbers, collections and arrays. */
  public static String write(Object value) {
    StringBuilder out = new StringBuilder();
    write(value, out);
    return out.toString();
  }

  private static void write(Object value, StringBuilder out) {
    if (value == null || value instanceof Boolean || value instanceof Number) {
      out.append(value);
    } else if (value instanceof CharSequence chars) {
      quote(chars, out);
    } else if (value instanceof Map<?, ?> map) {
      out.append('{');
      int begin = out.length();
      map.forEach(
          (key, one) -> {
            quote(String.valueOf(key), out.length() > begin ? out.append(',') : out);
            write(one, out.append(':'));
          });
      out.append('}');
    } else if (value instanceof Iterable<?> elements) {
      out.append('[');
      int begin = out.length();
      elements.forEach(one -> write(one, out.length() > begin ? out.append(',') : out));
      out.append(']');
    } else if (value.getClass().isArray() && !(value instanceof byte[])) {
      List<Object> elements = new ArrayList<>();
      for (int i = 0; i < Array.getLength(value); i++) {
        elements.add(Array.get(value, i));
      }
      write(elements, out);
    } else {
      // Its text would look like a value that the store has invented.
      throw new IllegalArgumentException("JSON has no form for " + value.getClass().getTypeName());
    }
  }

  private static void quote(CharSequence chars, StringBuilder out) {
    out.append('"');
    for (int i = 0; i < chars.length(); i++) {
      char c = chars.charAt(i);
      if (c < ' ') {
        out.append(String.format("\\u%04x", (int) c));
      } else {
        out.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
    }
    out.append('"');
  }

  private IllegalArgumentException refusal() {
    return new IllegalArgumentException(
        "this is no JSON: " + text.substring(0, Math.min(text.length(), 200)));
  }

  /** Skips blanks, and then the word if it comes next. */
  private boolean takes(String word) {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    boolean found = text.startsWith(word, at);
    at += found ? word.length() : 0;
    return found;
  }

  private void require(String word) {
    if (!takes(word)) {
      throw refusal();
    }
  }

  private Object value() {
    if (takes("[")) {
      List<Object> list = new ArrayList<>();
      while (!takes("]")) {
        require(list.isEmpty() ? "" : ",");
        list.add(value());
      }
      return list;
    }
    if (takes("{")) {
      Map<String, Object> map = new LinkedHashMap<>();
      while (!takes("}")) {
        require(map.isEmpty() ? "" : ",");
        require("\"");
        String key = string();
        require(":");
        map.put(key, value());
      }
      return map;
    }
    if (takes("\"")) {
      return string();
    }
    for (Boolean word : new Boolean[] {true, false, null}) {
      if (takes(String.valueOf(word))) {
        return word;
      }
    }
    int begin = at;
    while (at < text.length() && "+-.0123456789eE".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    String number = text.substring(begin, at);
    if (number.chars().anyMatch(c -> ".eE".indexOf(c) >= 0)) {
      return Double.valueOf(number);
    }
    return Long.valueOf(number);
  }

  /** The first quote has been taken. */
  private String string() {
    StringBuilder out = new StringBuilder();
    for (char c = text.charAt(at++); c != '"'; c = text.charAt(at++)) {
      if (c != '\\') {
        out.append(c);
      } else if (text.charAt(at++) == 'u') {
        out.append((char) Integer.parseInt(text.substring(at, at + 4), 16));
        at += 4;
      } else {
        out.append(ESCAPED.charAt(ESCAPES.indexOf(text.charAt(at - 1))));
      }
    }
    return out.toString();
  }
}
