package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.balsa.client.Bytes;
import dev.balsa.embedded.EmbeddedBalsa;
import java.lang.management.ManagementFactory;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BinaryValuesTest {

  @Test
  @Tag("extended")
  void aBinaryValueIsQuotedOnlyForTheFormatThatShowsItSo() {
    byte[] value = new byte[1 << 20];
    new Random(1).nextBytes(value);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      balsa.client().kv().put(Bytes.of("a"), Bytes.of(value)).await();
      String[] get = {"--endpoints", balsa.endpoints().get(0), "get", "a", "-w", "protobuf"};
      assertEquals(0, BalsaCtlRun.run(new byte[0], get).exit()); // loads the classes

      long before = threads.getCurrentThreadAllocatedBytes();
      assertEquals(0, BalsaCtlRun.run(new byte[0], get).exit());
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;

      assertTrue(allocated < 30L * value.length, allocated + " bytes");
    }
  }

  @Test
  void quotingKeepsPrintableCharactersAndEscapesAllOtherBytes() {
    // A letter, a control character, a cut-off character, a surrogate, and the euro sign.
    ByteString bytes = ByteString.copyFrom(HexFormat.of().parseHex("6101e282eda080e282ac"));
    assertEquals(RawBytes.of("\"a\\x01\\xe2\\x82\\xed\\xa0\\x80\u20ac\""), RawBytes.quoted(bytes));
  }
}
