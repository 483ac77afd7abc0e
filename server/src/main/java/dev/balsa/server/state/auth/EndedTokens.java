package dev.balsa.server.state.auth;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The latest simple tokens whose users have logged out at this member. Thread-safe. */
final class EndedTokens {

  private final Set<String> letters = ConcurrentHashMap.newKeySet();
  private final Queue<String> oldestFirst = new ArrayDeque<>();

  synchronized void add(String tokenLetters) {
    if (letters.add(tokenLetters)) {
      oldestFirst.add(tokenLetters);
    }
    if (oldestFirst.size() > TokenTable.MAX_TOKENS) {
      letters.remove(oldestFirst.remove());
    }
  }

  boolean contains(String tokenLetters) {
    return letters.contains(tokenLetters);
  }
}
