package dev.balsa.tools.output;

/** The switch from what Balsa's tools have always printed and accepted to etcd 3.7's form. */
public final class EtcdOutput {

  /** The flag of balsactl and balsautl. */
  public static final String FLAG = "--etcd-output";

  /** Its variable. It does not begin with {@code ETCDCTL_}, about which etcdctl would warn. */
  public static final String VARIABLE = "BALSA_ETCD_OUTPUT";

  /** The flag's help. */
  public static final String HELP =
      "Print and fail as etcd 3.7's tools do where the default differs (or set "
          + VARIABLE
          + "=true).";

  private EtcdOutput() {}
}
