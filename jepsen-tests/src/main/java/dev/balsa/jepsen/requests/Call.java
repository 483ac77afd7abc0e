package dev.balsa.jepsen.requests;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.stream.Stream;

/** A request to a gRPC method. */
record Call(MethodDescriptor<?, ?> method, Message request) implements Request {

  static <Q extends Message> Call of(MethodDescriptor<Q, ?> method, Message.Builder request) {
    return new Call(method, request.build());
  }

  static Call empty(MethodDescriptor<?, ?> method) {
    return new Call(method, prototype(method.getRequestMarshaller()));
  }

  static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
    return (Message) ((MethodDescriptor.PrototypeMarshaller<?>) marshaller).getMessagePrototype();
  }

  Message emptyResponse() {
    return prototype(method.getResponseMarshaller());
  }

  @Override
  public Stream<String> names() {
    return Stream.concat(Stream.of(method.getFullMethodName()), namesIn(request));
  }

  private static Stream<String> namesIn(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().flatMap(Call::namesIn);
    } else if (value instanceof EnumValueDescriptor constant) {
      return Stream.of(constant.getFullName());
    } else if (value instanceof Message message) {
      return message.getAllFields().entrySet().stream()
          .flatMap(
              field ->
                  Stream.concat(
                      Stream.of(field.getKey().getFullName()), namesIn(field.getValue())));
    }
    return Stream.of();
  }

  @Override
  public String toString() {
    return method.getBareMethodName() + Messages.brief(request);
  }
}
