package dev.balsa.comparison.caches;

import com.googlecode.cqengine.ConcurrentIndexedCollection;
import com.googlecode.cqengine.IndexedCollection;
import com.googlecode.cqengine.attribute.SimpleAttribute;
import com.googlecode.cqengine.index.navigable.NavigableIndex;
import com.googlecode.cqengine.index.unique.UniqueIndex;
import com.googlecode.cqengine.query.QueryFactory;
import com.googlecode.cqengine.query.option.EngineThresholds;
import com.googlecode.cqengine.query.option.QueryOptions;
import com.googlecode.cqengine.resultset.ResultSet;
import dev.balsa.comparison.users.User;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** CQEngine, with a unique index of the IDs and three ordered indexes of one field each. */
final class CqEngineCache implements Cache.Indexed {

  private static final SimpleAttribute<User, String> ID = field("id", String.class, User::id);
  private static final SimpleAttribute<User, String> TENANT =
      field("tenant", String.class, User::tenant);
  private static final SimpleAttribute<User, String> EMAIL =
      field("email", String.class, User::email);
  private static final SimpleAttribute<User, Long> CREATED =
      field("created", Long.class, User::created);

  private final IndexedCollection<User> users = new ConcurrentIndexedCollection<>();

  CqEngineCache(int records) {
    users.addIndex(UniqueIndex.onAttribute(ID));
    users.addIndex(NavigableIndex.onAttribute(TENANT));
    users.addIndex(NavigableIndex.onAttribute(EMAIL));
    users.addIndex(NavigableIndex.onAttribute(CREATED));
    User.create(records, batch -> users.addAll(batch.values()));
  }

  private static <A> SimpleAttribute<User, A> field(
      String name, Class<A> type, Function<User, A> getter) {
    return new SimpleAttribute<>(User.class, type, name) {
      @Override
      public A getValue(User user, QueryOptions options) {
        return getter.apply(user);
      }
    };
  }

  /** While CQEngine replaces a record, readers find none. */
  @Override
  public User get(String id) {
    while (true) {
      try (ResultSet<User> found = users.retrieve(QueryFactory.equal(ID, id))) {
        for (User user : found) {
          return user;
        }
      }
      Thread.yield();
    }
  }

  @Override
  public void write(Map<String, User> changed) {
    changed.forEach((id, user) -> users.update(List.of(get(id)), List.of(user)));
  }

  /** It follows the index of the order; by default, it would sort all of the tenant's users. */
  @Override
  public List<User> page(String tenant) {
    QueryOptions newestFirst =
        QueryFactory.queryOptions(
            QueryFactory.orderBy(QueryFactory.descending(CREATED)),
            QueryFactory.applyThresholds(
                QueryFactory.threshold(EngineThresholds.INDEX_ORDERING_SELECTIVITY, 1.0)));
    try (ResultSet<User> found = users.retrieve(QueryFactory.equal(TENANT, tenant), newestFirst)) {
      return found.stream().limit(PAGE).toList();
    }
  }

  @Override
  public void close() {
    users.clear();
  }
}
