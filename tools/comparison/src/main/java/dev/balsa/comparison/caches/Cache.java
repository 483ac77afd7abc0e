package dev.balsa.comparison.caches;

import dev.balsa.comparison.users.User;
import java.util.List;
import java.util.Map;

/** All users in the memory of one system. */
interface Cache extends AutoCloseable {

  /** Returns the key under which the system has a record. */
  default String key(String id) {
    return id;
  }

  /** Returns a record in the system's own form, or throws if there is none. */
  Object get(String key);

  /** Changes records, and returns when reads see that. */
  void write(Map<String, User> changed);

  @Override
  void close();

  /** A cache with three ordered indexes. */
  interface Indexed extends Cache {
    int PAGE = 20;

    /** Returns the newest users of a tenant. */
    List<User> page(String tenant);
  }
}
