package dev.balsa.server.state.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.balsa.server.state.auth.TokenHolders.Holder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TokenHoldersTest {
  private static final int LIMIT = 12;
  private static final int TTL = 100;

  private final List<Holder> model = new ArrayList<>();

  @Test
  void theUserWithTheMostTokensLosesTheLeastRecentlyUsedOne() {
    long seed = Long.getLong("fuzz.seed", new Random().nextLong());
    System.out.println("-Dfuzz.seed=" + seed);
    Random random = new Random(seed);
    TokenHolders holders = new TokenHolders(LIMIT, 0);
    for (int step = 0; step < 5_000; step++) {
      long now = step;
      String letters = "token" + random.nextInt(30);
      String user = "user" + random.nextInt(1 + random.nextInt(5));
      int choice = random.nextInt(100);
      if (choice == 0) {
        holders.removeUser(user);
        model.removeIf(holder -> holder.user.equals(user));
      } else if (choice < 10) {
        holders.removeExpired(now);
        model.removeIf(holder -> holder.endNanos < now);
      } else if (choice < 40) {
        Holder holder = new Holder(letters, user, now + TTL, 0);
        holders.add(holder, now);
        addToModel(holder);
      } else if (holders.get(letters) != null) {
        holders.get(letters).endNanos = now + TTL;
      }
      assertEquals(model.size(), holders.size());
      model.forEach(holder -> assertSame(holder, holders.get(holder.letters)));
    }
  }

  private void addToModel(Holder added) {
    model.removeIf(holder -> holder.letters.equals(added.letters));
    if (model.size() == LIMIT) {
      model.remove(
          Collections.max(
              model,
              Comparator.comparingLong(this::tokensOfItsUser)
                  .thenComparing(holder -> holder.user)
                  .thenComparingLong(holder -> -holder.endNanos)));
    }
    model.add(added);
  }

  private long tokensOfItsUser(Holder holder) {
    return model.stream().filter(other -> other.user.equals(holder.user)).count();
  }
}
