package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.MemoryBackend;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KeyTreeTest {

  private static final KeyRange ALL = KeyRange.prefix(new byte[0]);
  private static final byte[] SLASH = {'/'};

  @Test
  void listsEveryKeyOnceUnderItsParent() {
    for (long seed = 1; seed <= 400; seed++) {
      Random random = new Random(seed);
      TreeSet<String> keys = new TreeSet<>();
      for (int i = random.nextInt(40); i >= 0; i--) {
        keys.add(word(random));
      }
      String prefix = random.nextInt(3) == 0 ? "" : word(random);
      int limit = 1 + random.nextInt(5);
      Store store = store(keys.toArray(new String[0]));
      List<String> found = new ArrayList<>();
      byte[] next = {};
      while (next != null) {
        KeyTree.Level part = new KeyTree(store.view(), bytes(prefix), SLASH).read(next, limit);
        part.entries().forEach(entry -> found.add(text(entry)));
        next = part.next();
      }
      assertEquals(naive(keys, prefix), found, "seed " + seed + " under '" + prefix + "': " + keys);
      store.close();
    }
  }

  @Test
  void longKeysMakeShortPages() {
    String[] keys = new String[20];
    Arrays.setAll(keys, i -> "k".repeat(200_000) + (char) ('a' + i));
    try (Store store = store(keys)) {
      KeyTree tree = new KeyTree(store.view(), bytes(""), SLASH);
      assertEquals(3, tree.read(bytes(""), 1_000).entries().size());
      assertEquals(3, tree.search(bytes("k"), ALL, bytes(""), 1_000).entries().size());
      assertEquals(keys[19], text(tree.search(bytes("t"), ALL, bytes(""), 1_000).entries().get(0)));
    }
  }

  @Test
  void aSearchFindsEveryKeyOfItsRangeThatContainsTheTextOnceAndNoOther() {
    for (long seed = 1; seed <= 400; seed++) {
      Random random = new Random(seed);
      TreeSet<String> keys = new TreeSet<>();
      for (int i = random.nextInt(60); i >= 0; i--) {
        keys.add(word(random));
      }
      String text = word(random).substring(0, 1) + (random.nextBoolean() ? "b" : "");
      KeyRange range =
          switch (random.nextInt(4)) {
            case 0 -> ALL;
            case 1 -> KeyRange.prefix(bytes(word(random)));
            case 2 -> KeyRange.single(bytes(keys.last()));
            default -> KeyRange.of(bytes(word(random)), bytes(word(random)));
          };
      Store store = store(keys.toArray(new String[0]));
      List<String> found = new ArrayList<>();
      byte[] next = {};
      while (next != null) {
        KeyTree.Level part =
            new KeyTree(store.view(), bytes(""), SLASH)
                .search(bytes(text.toUpperCase(Locale.ROOT)), range, next, 1 + random.nextInt(5));
        for (KeyTree.Entry entry : part.entries()) {
          String name = text(entry).replaceFirst(" \\d+$", "");
          keys.stream()
              .filter(entry instanceof KeyTree.Branch ? key -> key.startsWith(name) : name::equals)
              .forEach(found::add);
        }
        next = part.next();
      }
      assertEquals(
          keys.stream().filter(key -> key.contains(text) && range.contains(bytes(key))).toList(),
          found,
          "seed " + seed + " '" + text + "' in " + keys);
      store.close();
    }
  }

  @Test
  void aSearchIgnoresTheCaseOfEveryAlphabetAndFindsAPartOfACharacter() {
    try (Store store = store("Ärger/1", "ΟΔΟΣ", "x-ärger")) {
      KeyTree tree = new KeyTree(store.view(), bytes(""), SLASH);
      assertEquals(
          List.of("x-ärger", "Ärger/ 1"), texts(tree.search(bytes("äRGER"), ALL, bytes(""), 9)));
      assertEquals(List.of("ΟΔΟΣ"), texts(tree.search(bytes("οδος"), ALL, bytes(""), 9)));
      byte[] half = {(byte) 0x84, 'r'};
      assertEquals(List.of("Ärger/ 1"), texts(tree.search(half, ALL, bytes(""), 9)));
    }
  }

  @Test
  void aCompactionWhileALevelIsReadDoesNotChangeIt() {
    try (Store store = store("a/1", "c/1")) {
      View view = store.view();
      put(store, "b/1");
      store.beginBatch();
      store.compact(store.revision());
      store.commitBatch(store.appliedIndex() + 1, 1);
      var unused = store.compactStep(1_000);
      KeyTree.Level level = new KeyTree(view, new byte[0], SLASH).read(new byte[0], 9);
      assertEquals(List.of("a/ 1", "c/ 1"), texts(level));
    }
  }

  @Test
  void aBranchThatGrowsBetweenTwoPagesIsCountedOnce() {
    try (Store store = store("a/b/1", "a/b/2", "c")) {
      KeyTree.Level first = new KeyTree(store.view(), new byte[0], SLASH).read(new byte[0], 1);
      assertEquals(List.of("a/b/ 2"), texts(first));
      put(store, "a/z/1");
      KeyTree.Level second = new KeyTree(store.view(), new byte[0], SLASH).read(first.next(), 9);
      assertEquals(List.of("c"), texts(second));
    }
  }

  @Test
  void withoutASeparatorItIsAPlainList() {
    try (Store store = store("a/b", "c")) {
      List<KeyTree.Entry> entries =
          new KeyTree(store.view(), new byte[0], new byte[0]).read(new byte[0], 9).entries();
      assertEquals(List.of("a/b", "c"), entries.stream().map(KeyTreeTest::text).toList());
    }
  }

  @Test
  void prefixesOfTheLastByteHaveAnEndToo() {
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      byte[] key = {(byte) 0xff, (byte) 0xff, '/', 1};
      store.beginBatch();
      store.apply(Op.Put.of(key, key));
      store.commitBatch(1, 1);
      KeyTree.Level level =
          new KeyTree(store.view(), new byte[] {-1}, new byte[] {-1}).read(new byte[0], 9);
      assertEquals(1, level.keys());
      assertArrayEquals(
          new byte[] {-1, -1, '/', 1}, ((KeyTree.Leaf) level.entries().get(0)).key().key());
    }
  }

  /** A naive version that looks at every key. */
  private static List<String> naive(Collection<String> keys, String prefix) {
    TreeMap<String, List<String>> branches = new TreeMap<>();
    for (String key : keys) {
      if (key.startsWith(prefix)) {
        String rest = key.substring(prefix.length());
        int fork = rest.indexOf('/', rest.startsWith("/") ? 1 : 0);
        String name = fork < 0 ? key : prefix + rest.substring(0, fork + 1);
        // A key with the same name as a branch belongs to the branch.
        branches.computeIfAbsent(name, any -> new ArrayList<>()).add(key);
      }
    }
    List<String> level = new ArrayList<>();
    branches.forEach(
        (name, inside) -> {
          String rest = name.substring(prefix.length());
          boolean leaf = rest.indexOf('/', rest.startsWith("/") ? 1 : 0) < 0;
          level.add(leaf ? name : common(inside, name) + " " + inside.size());
        });
    return level;
  }

  private static String common(List<String> keys, String least) {
    String common = least;
    for (int i = least.length(); i < keys.get(0).length(); i++) {
      String longer = keys.get(0).substring(0, i + 1);
      if (keys.stream().allMatch(key -> key.startsWith(longer)) && longer.endsWith("/")) {
        common = longer;
      }
    }
    return common;
  }

  private static String word(Random random) {
    StringBuilder word = new StringBuilder();
    for (int i = 1 + random.nextInt(6); i > 0; i--) {
      word.append("ab//".charAt(random.nextInt(4)));
    }
    return word.toString();
  }

  private static Store store(String... keys) {
    Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
    put(store, keys);
    return store;
  }

  private static void put(Store store, String... keys) {
    store.beginBatch();
    for (String key : keys) {
      store.apply(Op.Put.of(bytes(key), bytes("x")));
    }
    store.commitBatch(store.appliedIndex() + 1, 1);
  }

  private static List<String> texts(KeyTree.Level level) {
    return level.entries().stream().map(KeyTreeTest::text).toList();
  }

  private static String text(KeyTree.Entry entry) {
    return entry instanceof KeyTree.Branch branch
        ? new String(branch.prefix(), StandardCharsets.UTF_8) + " " + branch.keys()
        : new String(((KeyTree.Leaf) entry).key().key(), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
