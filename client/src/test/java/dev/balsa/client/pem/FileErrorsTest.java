package dev.balsa.client.pem;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class FileErrorsTest {

  @Test
  void appendsTheReasonWhereJavaOmitsIt() {
    assertEquals("/a: permission denied", FileErrors.say(new AccessDeniedException("/a")));
    assertEquals("/a: no such file or directory", FileErrors.say(new NoSuchFileException("/a")));
  }

  @Test
  void keepsAMessageThatHasAReason() {
    assertEquals(
        "/a: Read-only file system",
        FileErrors.say(new FileSystemException("/a", null, "Read-only file system")));
    assertEquals("disk full", FileErrors.say(new IOException("disk full")));
  }
}
