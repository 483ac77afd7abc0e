package dev.balsa.client.json;

import static dev.balsa.client.json.Codecs.assertRefused;
import static dev.balsa.client.json.Codecs.own;
import static dev.balsa.client.json.Codecs.updated;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import dev.balsa.client.ListKey;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** An unknown field stays only with the value that had it; see also {@link TwoAgesTest}. */
class UnknownFieldsTest {

  private static final String TEAM =
      "{'all':[{'name':'Alice','rank':0,'admin':true},{'name':'Bob','rank':1}],'left':[]}";

  record Member(String name, int rank) {}

  record Team(List<Member> all, List<Member> left) {}

  record KeyedMember(@ListKey String name, int rank) {}

  record KeyedTeam(List<KeyedMember> all, List<KeyedMember> left) {}

  private static <V> List<JsonCodec<V>> both(Class<V> type) {
    return List.of(own(type), Codecs.with(new Gson(), type));
  }

  @Test
  void withoutAKeyNeitherRenumberingNorReplacingMakesAnotherMemberAdmin() {
    Member bob = new Member("Bob", 1);
    for (JsonCodec<Team> codec : both(Team.class)) {
      for (Team next :
          List.of(
              new Team(List.of(new Member("Bob", 0), new Member("Alice", 1)), List.of()),
              new Team(List.of(new Member("Carol", 0), bob), List.of()),
              new Team(List.of(bob), List.of(new Member("Alice", 7))))) {
        assertRefused(() -> updated(codec, TEAM, _ -> next), "field all", "@ListKey", "rewriteAll");
      }
    }
  }

  @Test
  void withAKeyTheFieldFollowsItsMemberAndLeavesWithIt() throws Exception {
    for (JsonCodec<KeyedTeam> codec : both(KeyedTeam.class)) {
      var renumbered = List.of(new KeyedMember("Bob", 0), new KeyedMember("Alice", 1));
      assertEquals(
          "{'all':[{'name':'Bob','rank':0},{'name':'Alice','rank':1,'admin':true}],'left':[]}",
          updated(codec, TEAM, it -> new KeyedTeam(renumbered, it.left)));
      assertEquals(
          "{'all':[{'name':'Carol','rank':0}],'left':[]}",
          updated(codec, TEAM, it -> new KeyedTeam(List.of(new KeyedMember("Carol", 0)), it.left)));
      assertRefused(() -> updated(codec, TEAM, it -> new KeyedTeam(it.left, renumbered)), "all");
    }
  }

  @Test
  void anEqualElementKeepsItsStoredFormInAnotherList() throws Exception {
    for (JsonCodec<Team> codec : both(Team.class)) {
      assertEquals(
          "{'all':[],'left':[{'name':'Alice','rank':0,'admin':true},{'name':'Bob','rank':1}]}",
          updated(codec, TEAM, it -> new Team(List.of(), it.all)));
    }
  }

  sealed interface State {}

  record Open(List<Member> all) implements State {}

  record Closed(List<Member> all) implements State {}

  @Test
  void anotherSubtypeGetsNoUnknownFieldButItsListKeepsThoseOfItsElements() throws Exception {
    assertEquals(
        "{'@type':'Closed','all':[{'name':'a','rank':0,'y':2}]}",
        updated(
            own(State.class),
            "{'all':[{'name':'a','rank':0,'y':2}],'@type':'Open','x':1}",
            it -> new Closed(((Open) it).all)));
  }

  record Seats(Map<Member, Member> deputies) {}

  @Test
  void aValueKeepsItsUnknownFieldsUnderAKeyThatIsAnObject() throws Exception {
    String form = "{'deputies':[[{'name':'a','rank':0,'x':1},{'name':'b','rank':%d,'y':2}]]}";
    UnaryOperator<Seats> promote = _ -> new Seats(Map.of(new Member("a", 0), new Member("b", 1)));
    assertEquals(form.formatted(1), updated(own(Seats.class), form.formatted(0), promote));
  }

  record User(@SerializedName(value = "count", alternate = "logins") int count, String name) {}

  @Test
  void theTwoNamesOfAFieldKeepTheirOrder() throws Exception {
    for (JsonCodec<User> codec : both(User.class)) {
      assertEquals(
          "{'count':0,'logins':5,'name':'b'}",
          updated(codec, "{'count':0,'logins':5,'name':'a'}", it -> new User(it.count, "b")));
    }
  }

  record Settings(String theme) {}

  @Test
  void aRecordWithFieldsButNoneOfItsClassIsUnreadableAndNoUpdateLeavesOne() throws Exception {
    for (JsonCodec<Settings> codec : both(Settings.class)) {
      assertRefused(() -> Codecs.read(codec, "{'name':'Ada'}"), "none of its class");
      assertEquals(new Settings(null), Codecs.read(codec, "{}"));
      assertEquals(
          "{'x':1,'theme':null}", updated(codec, "{'theme':'a','x':1}", _ -> new Settings(null)));
    }
  }

  record TwoKeys(@ListKey String one, @ListKey String other) {}

  @Test
  void aClassHasOnlyOneKey() {
    assertRefused(() -> own(TwoKeys.class), "TwoKeys.other", "second @ListKey");
  }

  record Tag(String name, int uses, String note) {}

  /** Like a HashSet, it does not keep the stored order. */
  record Tags(Set<Tag> all) {
    Tags {
      var sorted = all.stream().sorted(Comparator.comparing(Tag::toString));
      all = new LinkedHashSet<>(sorted.toList());
    }
  }

  @Test
  void aSetWithElementsOfTwoAgesIsReadAndUpdatedInAnyOrder() throws Exception {
    String a = "{'name':'a','x':1}";
    String b = "{'name':'b','note':'n'}";
    String c = "{'name':'c','uses':0}";
    for (JsonCodec<Tags> codec : both(Tags.class)) {
      assertEquals(
          "{'all':[" + a + "," + c + "]}",
          updated(
              codec,
              "{'all':[" + c + "," + b + "," + a + "]}",
              it -> new Tags(Set.of(new Tag("a", 0, null), new Tag("c", 0, null)))));
    }
  }

  @Test
  void elementsOfASetThatShareTheirOnlyCommonFieldAreToldApart() throws Exception {
    String stored = "{'all':[{'name':'a','uses':1,'x':1},{'name':'a','note':'n'},{'name':'a'}]}";
    for (JsonCodec<Tags> codec : both(Tags.class)) {
      assertEquals(
          "{'all':[{'name':'a','uses':1,'x':1}]}",
          updated(codec, stored, _ -> new Tags(Set.of(new Tag("a", 1, null)))));
    }
  }

  @Test
  void aSetIsReadIfItsClassTakesSeveralStoredElementsForOne() {
    String stored =
        "{'all':[{'name':'b','note':'n','x':1},{'name':'a'},{'name':'b','note':'n','x':2},"
            + "{'name':'b','note':'n','uses':0}]}";
    for (JsonCodec<Tags> codec : both(Tags.class)) {
      assertEquals(
          Set.of(new Tag("a", 0, null), new Tag("b", 0, "n")), Codecs.read(codec, stored).all);
    }
  }

  @Test
  void anUpdateRefusesWhatOnlyALenientParserReads() {
    for (JsonCodec<Settings> codec : both(Settings.class)) {
      assertEquals(new Settings("a"), Codecs.read(codec, "{theme:a}"));
      assertRefused(() -> updated(codec, "{theme:a}", _ -> new Settings("b")), "not plain JSON");
    }
  }
}
