package dev.balsa.server.state.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.balsa.api.Permission;
import dev.balsa.api.Role;
import dev.balsa.api.User;
import dev.balsa.server.platform.errors.EtcdError;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Users share the permissions of their roles, and every release comes to the same verdict. */
class SharedPermissionsTest {

  private static final long REVISION = 5;

  private final TreeMap<String, User> users = new TreeMap<>();
  private final TreeMap<String, Role> roles = new TreeMap<>();

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8(Integer.toString(10_000 + number));
  }

  private static Permission permission(ByteString key, ByteString end) {
    return Permission.newBuilder()
        .setPermType(Permission.Type.READWRITE)
        .setKey(key)
        .setRangeEnd(end)
        .build();
  }

  private static ByteString end(Random random, int usual) {
    int choice = random.nextInt(60);
    return choice == 0
        ? ByteString.copyFrom(new byte[1])
        : choice < 10 ? ByteString.EMPTY : key(usual);
  }

  @Test
  void severalRolesPermitWhatTheirMergedIntervalsPermit() {
    long seed = Long.getLong("fuzz.seed", new Random().nextLong());
    Random random = new Random(seed);
    Caller ann = new Caller("ann", REVISION);
    for (int round = 0; round < 300; round++) {
      KeyIntervals.Builder all = new KeyIntervals.Builder();
      roles.clear();
      for (int name = random.nextInt(7); name > 0; name--) {
        Role.Builder role = Role.newBuilder();
        for (int first : random.ints(random.nextInt(14), 0, 50).toArray()) {
          ByteString end = end(random, first + 1 + random.nextInt(3));
          role.addKeyPermission(permission(key(first), end));
          all.add(key(first), end);
        }
        roles.put("role" + name, role.build());
      }
      users.put("ann", User.newBuilder().addAllRoles(roles.keySet()).build());
      AuthSnapshot now = new AuthSnapshot(true, REVISION, users, roles);
      KeyIntervals merged = all.build();
      for (int first : random.ints(200, 0, 55).toArray()) {
        ByteString key = key(first);
        ByteString end = end(random, first + random.nextInt(-8, 12));
        assertEquals(merged.covers(key, end), now.mayRead(ann, key, end) == null, "seed " + seed);
        assertEquals(
            merged.coversBounds(key, end),
            now.mayWriteBounds(ann, key, end) == null,
            "seed " + seed);
      }
    }
  }

  @Test
  void aUserWithARoleOfTheirOwnGetsNoCopyOfASharedOne() {
    Role.Builder shared = Role.newBuilder();
    for (int i = 0; i < 5_000; i++) {
      shared.addKeyPermission(permission(key(i), ByteString.EMPTY));
    }
    roles.put("shared", shared.build());
    for (String name : List.of("ann", "bob")) {
      roles.put(
          name,
          Role.newBuilder()
              .addKeyPermission(permission(ByteString.copyFromUtf8(name), ByteString.EMPTY))
              .build());
      users.put(name, User.newBuilder().addRoles(name).addRoles("shared").build());
    }
    AuthSnapshot now = new AuthSnapshot(true, REVISION, users, roles);
    assertNull(now.mayWrite(new Caller("ann", REVISION), key(7), ByteString.EMPTY));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    assertNull(now.mayWrite(new Caller("bob", REVISION), key(7), ByteString.EMPTY));
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated < 20_000, allocated + " bytes");
  }

  @ParameterizedTest
  @CsvSource({
    "ann,5,",
    "ann,4,AUTH_OLD_REVISION",
    "bob,5,PERMISSION_DENIED",
    "gone,5,PERMISSION_DENIED",
    "'',0,USER_EMPTY",
    "root,4,"
  })
  void onlyALeaseWithKeysNeedsAPermission(String user, long revision, EtcdError withKey) {
    roles.put("app", Role.newBuilder().addKeyPermission(permission(key(0), key(9))).build());
    users.put("ann", User.newBuilder().addRoles("app").build());
    users.put("bob", User.getDefaultInstance());
    users.put("root", User.newBuilder().addRoles("root").build());
    RequiredPermissions permissions =
        new RequiredPermissions(
            new AuthSnapshot(true, REVISION, users, roles),
            new Caller(user, revision),
            (lease, test, generation) -> lease != 1 || test.test(key(1).toByteArray()),
            false);
    assertEquals(withKey, permissions.lease(1));
    assertNull(permissions.lease(2));
  }
}
