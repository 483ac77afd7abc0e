package dev.balsa.spring.config;

import java.util.List;

/** A bean that follows stored values, and rejects invalid ones. For the starter's own packages. */
public interface RejectionSource {

  /** Returns the placeholders whose values would fail the next start, without blocking. */
  List<String> rejected();
}
