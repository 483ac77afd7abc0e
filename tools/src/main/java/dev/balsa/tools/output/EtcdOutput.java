package dev.balsa.tools.output;

/** The switch from the columns and names that Balsa's tools have always printed to etcd 3.7's. */
public final class EtcdOutput {

  /** The flag of balsactl and balsautl. */
  public static final String FLAG = "--etcd-output";

  /** Its variable. It does not begin with {@code ETCDCTL_}, about which etcdctl would warn. */
  public static final String VARIABLE = "BALSA_ETCD_OUTPUT";

  /** The flag's help. */
  public static final String HELP =
      "Print the columns, names and table borders of etcd 3.7's tools (or set "
          + VARIABLE
          + "=true).";

  private EtcdOutput() {}
}
