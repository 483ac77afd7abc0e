package dev.balsa.server.client;

import dev.balsa.programs.NeedsExtension;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** Selects the kinds of servers that a test class runs on. */
final class Servers implements ArgumentsProvider {

  private static final boolean WHOLE = Boolean.getBoolean("test.all.variants");

  @Override
  public Stream<? extends Arguments> provideArguments(
      ParameterDeclarations parameters, ExtensionContext context) {
    Class<?> tests = context.getRequiredTestClass();
    return Arrays.stream(Server.values())
        .filter(
            server ->
                server != Server.THREE
                    || WHOLE
                    || tests.isAnnotationPresent(AlsoOnThreeMembers.class))
        .filter(server -> NeedsExtension.runsVariant(context, server.name()))
        .map(Arguments::of);
  }
}
