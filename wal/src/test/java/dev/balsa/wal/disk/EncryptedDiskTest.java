package dev.balsa.wal.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** An encrypted file behaves like a plain one, and hides and protects its content. */
class EncryptedDiskTest {

  private static final Path DIR = Path.of("/data");
  private static final Path FILE = DIR.resolve("a");
  private static final byte[] MARK = "marked-words".getBytes(StandardCharsets.UTF_8);

  private final MemoryDisk below = new MemoryDisk();
  private final TestKeys keys = new TestKeys(1);
  private final EncryptedDisk disk = new EncryptedDisk(below, keys);

  EncryptedDiskTest() throws IOException {
    below.createDirectories(DIR);
  }

  @Test
  void anyOrderOfChangesLeavesTheSameContentAsInAPlainFile() throws IOException {
    for (long seed = 0; seed < 40; seed++) {
      Random random = new Random(seed);
      Path path = DIR.resolve("f" + seed);
      DiskFile encrypted = disk.open(path, Disk.Access.CREATE);
      DiskFile plain = below.open(DIR.resolve("p" + seed), Disk.Access.CREATE);
      for (int step = 0; step < 40; step++) {
        int from = random.nextInt(random.nextBoolean() ? 3000 : 12_000);
        int count = 1 + random.nextInt(random.nextBoolean() ? 100 : 10_000);
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        int kind = random.nextInt(10);
        for (DiskFile file : new DiskFile[] {encrypted, plain}) {
          if (kind == 0) {
            file.resize(from);
          } else if (kind == 1) {
            file.preallocate(from, from + count);
          } else {
            file.write(ByteBuffer.wrap(bytes), from);
          }
        }
        if (random.nextInt(5) == 0) {
          encrypted.close();
          encrypted = disk.open(path, Disk.Access.WRITE);
        }
        assertArrayEquals(content(plain), content(encrypted), "seed " + seed + ", step " + step);
      }
    }
  }

  @Test
  void aFileIsReadableOnlyWithItsKey() throws IOException {
    write(FILE, MARK);
    assertEquals(-1, find(raw(FILE), MARK));
    assertArrayEquals(MARK, content(FILE));
    keys.use(FileKeys.NONE);
    disk.rewrite(FILE, DIR.resolve("temporary"));
    assertArrayEquals(MARK, raw(FILE));
    keys.use(2);
    assertThrows(DamagedBlockException.class, () -> content(FILE), "a plain file among encrypted");
    assertFalse(disk.isCurrent(FILE));
  }

  @Test
  void aKeyIsRotatedFileByFile() throws IOException {
    write(FILE, new byte[5000]);
    write(DIR.resolve("b"), MARK);
    keys.use(2);
    assertFalse(disk.isCurrent(FILE));
    disk.rewrite(FILE, DIR.resolve("temporary"));
    assertTrue(disk.isCurrent(FILE));
    assertArrayEquals(new byte[5000], content(FILE));
    assertArrayEquals(MARK, content(DIR.resolve("b")));
  }

  @Test
  void everyChangedByteIsNoticedOrHarmless() throws IOException {
    byte[] bytes = new byte[1000];
    new Random(5).nextBytes(bytes);
    write(FILE, bytes);
    byte[] raw = raw(FILE);
    for (int i = 0; i < raw.length; i += i < 512 ? 1 : 7) {
      byte[] changed = raw.clone();
      changed[i] ^= 0x10;
      below.delete(FILE);
      writeRaw(changed);
      if (i < 8) {
        assertThrows(IOException.class, () -> content(FILE), "byte " + i);
      } else if (i < 512 * 4) {
        assertThrows(DamagedBlockException.class, () -> content(FILE), "byte " + i);
      } else {
        assertArrayEquals(bytes, content(FILE)); // only the number of these bytes counts
      }
    }
  }

  @Test
  void noChangedBitMakesACompleteWriteLookInterrupted() throws IOException {
    for (int length : new int[] {100, 480, 480 * 3, 480 * 3 + 100}) {
      byte[] expected = new byte[10_000];
      Arrays.fill(expected, 480, 480 + length, (byte) 7);
      Path whole = DIR.resolve("whole" + length);
      try (DiskFile file = disk.open(whole, Disk.Access.CREATE)) {
        file.resize(expected.length);
        file.write(ByteBuffer.wrap(expected, 480, length), 480);
      }
      byte[] raw = raw(whole);
      int used = 512 * (2 + (length + 479) / 480);
      for (int bit = 8 * 1024; bit < 8 * used; bit += bit / 8 % 512 < 16 ? 1 : 37) {
        byte[] changed = raw.clone();
        changed[bit / 8] ^= (byte) (1 << (bit % 8));
        writeRaw(changed);
        assertThrows(DamagedBlockException.class, () -> content(FILE), length + " B, bit " + bit);
        below.delete(FILE);
      }
    }
  }

  @Test
  void blocksThatWereSwappedOrCameFromAnotherFileAreRefused() throws IOException {
    byte[] bytes = new byte[2000];
    Arrays.fill(bytes, (byte) 7);
    write(FILE, bytes);
    byte[] raw = raw(FILE);
    write(DIR.resolve("b"), bytes);
    byte[] other = raw(DIR.resolve("b"));
    byte[] swapped = raw.clone();
    System.arraycopy(raw, 512, swapped, 1024, 512);
    byte[] mixed = raw.clone();
    System.arraycopy(other, 1024, mixed, 1024, 512);
    for (byte[] wrong : new byte[][] {swapped, mixed}) {
      below.delete(FILE);
      writeRaw(wrong);
      assertThrows(DamagedBlockException.class, () -> content(FILE));
    }
  }

  @Test
  void aUnitOfBlocksReplacedByAnotherIsRejected() throws IOException {
    int unit = BlockCipher.MAX_UNIT_BLOCKS * 512;
    write(FILE, new byte[3 * BlockCipher.MAX_UNIT_BLOCKS * BlockCipher.DATA_BYTES]);
    byte[] raw = raw(FILE);
    System.arraycopy(raw, 512, raw, 512 + unit, unit);
    below.delete(FILE);
    writeRaw(raw);
    assertThrows(DamagedBlockException.class, () -> content(FILE));
  }

  @Test
  void anInterruptedWriteKeepsThePreviousContent() throws IOException {
    byte[] before = "before".getBytes(StandardCharsets.UTF_8);
    byte[] bytes = new byte[4000];
    Arrays.fill(bytes, (byte) 7);
    for (int missing = 2; missing < 9; missing++) {
      Path path = DIR.resolve("missing" + missing);
      try (DiskFile file = disk.open(path, Disk.Access.CREATE)) {
        file.resize(10_000);
        file.write(ByteBuffer.wrap(before), 0);
        file.write(ByteBuffer.wrap(bytes), 480);
      }
      try (DiskFile file = below.open(path, Disk.Access.WRITE)) {
        file.write(ByteBuffer.allocate(512), missing * 512L);
      }
      byte[] expected = Arrays.copyOf(before, 10_000);
      Arrays.fill(expected, 480 * 9, 4480, (byte) 7); // the last block, which is not full
      assertArrayEquals(expected, content(path));
      try (DiskFile file = disk.open(path, Disk.Access.WRITE)) {
        file.write(ByteBuffer.wrap(before), 1500);
      }
      System.arraycopy(before, 0, expected, 1500, before.length);
      assertArrayEquals(expected, content(path), "missing " + missing);
    }
  }

  @Test
  void overwritesOfAnInterruptedWriteAreKept() throws IOException {
    byte[] interrupted = new byte[480 * 8];
    Arrays.fill(interrupted, (byte) 99);
    for (long seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      Path path = DIR.resolve("f" + seed);
      try (DiskFile file = disk.open(path, Disk.Access.CREATE)) {
        file.resize(10_000);
        file.write(ByteBuffer.wrap(interrupted), 480);
      }
      try (DiskFile file = below.open(path, Disk.Access.WRITE)) {
        int missing = 1 + random.nextInt(8);
        file.write(ByteBuffer.allocate(512 * missing), 512L * (2 + random.nextInt(9 - missing)));
      }
      byte[] expected = new byte[10_000];
      try (DiskFile file = disk.open(path, Disk.Access.WRITE)) {
        for (int step = 0; step < 8; step++) {
          byte[] bytes = new byte[random.nextBoolean() ? 480 : 1 + random.nextInt(1500)];
          Arrays.fill(bytes, (byte) (step + 1));
          int from = 480 * random.nextInt(10) + (random.nextBoolean() ? 0 : random.nextInt(480));
          file.write(ByteBuffer.wrap(bytes), from);
          System.arraycopy(bytes, 0, expected, from, bytes.length);
          assertArrayEquals(expected, content(file), "seed " + seed + ", step " + step);
        }
      }
    }
  }

  private void write(Path path, byte[] bytes) throws IOException {
    try (DiskFile file = disk.open(path, Disk.Access.CREATE)) {
      file.write(ByteBuffer.wrap(bytes), 0);
    }
  }

  private void writeRaw(byte[] bytes) throws IOException {
    try (DiskFile file = below.open(FILE, Disk.Access.CREATE)) {
      file.write(ByteBuffer.wrap(bytes), 0);
    }
  }

  private byte[] raw(Path path) throws IOException {
    try (DiskFile file = below.open(path, Disk.Access.READ)) {
      return content(file);
    }
  }

  private byte[] content(Path path) throws IOException {
    try (DiskFile file = disk.open(path, Disk.Access.READ)) {
      return content(file);
    }
  }

  private static byte[] content(DiskFile file) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) file.sizeBytes());
    assertEquals(bytes.capacity(), file.read(bytes, 0));
    return bytes.array();
  }

  private static int find(byte[] bytes, byte[] wanted) {
    for (int at = 0; at + wanted.length <= bytes.length; at++) {
      if (Arrays.equals(bytes, at, at + wanted.length, wanted, 0, wanted.length)) {
        return at;
      }
    }
    return -1;
  }
}
