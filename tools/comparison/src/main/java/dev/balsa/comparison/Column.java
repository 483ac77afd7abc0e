package dev.balsa.comparison;

import dev.balsa.comparison.process.Checkout;
import java.nio.file.Path;

/**
 * One build of a system.
 *
 * @param name in messages, and of its folder
 * @param title in the table
 */
record Column(String name, String title, Product product, Path libraries) {

  static Column of(Product product) {
    String property = product == Product.BALSA ? "libraries.balsa" : "libraries.others";
    return new Column(
        product.toString(), product.title(), product, Path.of(System.getProperty(property)));
  }

  static Column earlier(Path checkout) {
    return new Column("earlier", "earlier Balsa", Product.BALSA, Checkout.libraries(checkout));
  }
}
