/** The encryption flags that balsactl, balsautl and wal-dump share. */
package dev.balsa.tools.encryption;
