package dev.balsa.comparison.caches;

import dev.balsa.comparison.users.User;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** The least that a cache can cost. */
final class HashMapCache implements Cache {

  private final Map<String, User> users = new ConcurrentHashMap<>();

  HashMapCache(int records) {
    User.create(records, users::putAll);
  }

  @Override
  public Object get(String id) {
    return Objects.requireNonNull(users.get(id));
  }

  @Override
  public void write(Map<String, User> changed) {
    users.putAll(changed);
  }

  @Override
  public void close() {
    users.clear();
  }
}
