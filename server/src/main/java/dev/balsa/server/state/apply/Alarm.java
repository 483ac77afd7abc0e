package dev.balsa.server.state.apply;

import dev.balsa.api.AlarmRequest;

/**
 * An alarm that one member raised, in force on all members until it is disarmed.
 *
 * @param type the number of {@code etcdserverpb.AlarmType}: 1 NOSPACE, 2 CORRUPT
 */
public record Alarm(long memberId, int type) {

  /** A member's store has exceeded its quota. */
  public static final int NOSPACE = 1;

  /** A member's data differ from the others'. */
  public static final int CORRUPT = 2;

  /** The command that raises or disarms this alarm. */
  public byte[] request(AlarmRequest.AlarmAction action) {
    return AlarmRequest.newBuilder()
        .setAction(action)
        .setMemberID(memberId)
        .setAlarmValue(type)
        .build()
        .toByteArray();
  }

  /** etcd's name of the type. */
  public String typeName() {
    return switch (type) {
      case NOSPACE -> "NOSPACE";
      case CORRUPT -> "CORRUPT";
      default -> "UNKNOWN";
    };
  }
}
