package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Passes every call on; subclasses change some. */
public abstract class ForwardingBackend implements Backend {

  private final Backend target;

  protected ForwardingBackend(Backend target) {
    this.target = target;
  }

  /** The backend that receives the calls. */
  protected Backend target() {
    return target;
  }

  @Override
  public byte[] get(Space space, byte[] key) {
    return target().get(space, key);
  }

  @Override
  public void scan(Space space, byte[] from, byte[] to, Visitor visitor) {
    target().scan(space, from, to, visitor);
  }

  @Override
  public void write(Batch batch) {
    target().write(batch);
  }

  @Override
  public boolean takesDeletions() {
    return target().takesDeletions();
  }

  @Override
  public void flush() {
    target().flush();
  }

  @Override
  public void checkpoint(Path directory) {
    target().checkpoint(directory);
  }

  @Override
  public BackendSnapshot snapshot() {
    return target().snapshot();
  }

  @Override
  public void defragment(long historyRecords) {
    target().defragment(historyRecords);
  }

  @Override
  public boolean reclaimStep(byte[] deletedBelow) {
    return target().reclaimStep(deletedBelow);
  }

  @Override
  public void giveBack() {
    target().giveBack();
  }

  @Override
  public void purge(boolean withHistory) {
    target().purge(withHistory);
  }

  @Override
  public boolean isPurged() {
    return target().isPurged();
  }

  @Override
  public void stopMerging() {
    target().stopMerging();
  }

  @Override
  public long sizeBytes() {
    return target().sizeBytes();
  }

  @Override
  public long sizeInUseBytes(long historyRecords) {
    return target().sizeInUseBytes(historyRecords);
  }

  @Override
  public Map<String, Long> statistics() {
    return target().statistics();
  }

  @Override
  public FileCheck checkFiles() {
    return target().checkFiles();
  }

  @Override
  public Optional<MvccException> damage() {
    return target().damage();
  }

  @Override
  public void repeatFailedRead() {
    target().repeatFailedRead();
  }

  @Override
  public ScratchSpace scratch() {
    return target().scratch();
  }

  @Override
  public void discard() {
    target().discard();
  }

  @Override
  public void close() {
    target().close();
  }
}
