/**
 * The command-line tools, one package per tool. The benchmarks are in the module {@code
 * tools/bench}.
 *
 * <p>The tests contain the project's own lint ({@code tidy}): rules over all sources that the
 * compiler cannot express. Each message names the replacement, and each rule has a test that shows
 * it can fail.
 *
 * <h2>Differences from etcdctl and etcdutl 3.7</h2>
 *
 * <p>Beside those that the manual lists:
 *
 * <ul>
 *   <li>If a command line has several mistakes, the tools may report a different one. They print no
 *       log lines.
 *   <li>Balsa's tools accept what etcd's refuse: a flag beside its variable (the flag wins),
 *       negative arguments, a sign before any number, empty booleans (false), an empty input for
 *       {@code put KEY}, an empty password, the flags of {@code get} in any combination, more
 *       output formats, {@code auth enable} if the role root exists, and a key before the word
 *       {@code watch}.
 *   <li>The number {@code 010} is ten, not octal. If {@code --peer-urls} is repeated, its lists add
 *       up; if a flag with a duration is repeated, only the last value is checked. In {@code
 *       --insecure-transport false}, the second word is the flag's value. Empty and repeated URLs
 *       are skipped, as are the TLS files for {@code http://}.
 *   <li>In {@code txn}, only a space outside quotes ends a word, as in {@code {"a":"b c"}}, no
 *       unclosed quote is dropped, and a compared value ends at the last quote.
 *   <li>Watches resume when a server fails and may report progress sooner; their header has only
 *       the revision of its events. {@code watch} and {@code lease keep-alive} end with 0 on a
 *       signal, as does {@code watch -i} at the end of its input.
 *   <li>A command under {@code lock} or {@code watch} can read the input; if a signal kills that
 *       command, {@code lock} returns 128 + signal.
 *   <li>If its output cannot be written, a command that only reads fails, and one that has changed
 *       something succeeds. Without a terminal, a password is one whole line of input.
 *   <li>With a user, an endpoint that is down does not keep the others from being asked. {@code
 *       lease keep-alive} fails if it lacks a permission.
 *   <li>{@code endpoint health} needs no user. {@code del} deletes a range at once. {@code get
 *       --stream} works with every server.
 *   <li>With {@code -w protobuf}, the {@code lease} commands print the whole response, where
 *       etcdctl prints only its header.
 *   <li>balsautl prints a result for {@code snapshot restore} and {@code defrag}, ignores {@code
 *       --timeout}, and ends with 1 where etcdutl panics. A missing or empty {@code
 *       --initial-cluster} means the restored member.
 *   <li>On a terminal, control characters are shown as {@code \x1b}; pipes and files get the exact
 *       bytes.
 *   <li>Only etcd's commands can be abbreviated, as in {@code mem list}.
 *   <li>In {@code txn}, put {@code --} before a key or value that begins with {@code -}.
 *   <li>A command that {@code lock} or {@code watch} runs gets your environment, and the variables
 *       that etcdctl adds. If your {@code PATH} lacks {@code /usr/local/bin}, {@code /usr/bin} or
 *       {@code /bin}, as in cron, that directory is appended. The launchers are {@code /bin/sh}
 *       scripts, and Debian's shell drops variables whose names it cannot assign, such as {@code
 *       a.b} or Bash's exported functions. To keep those, run {@code bash "$(command -v balsactl)"
 *       lock …}.
 * </ul>
 *
 * <p>{@code balsactl} stores keys and values byte for byte, in any locale.
 */
package dev.balsa.tools;
