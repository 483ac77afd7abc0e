/**
 * Formats the tools' output for people as etcd's own tools do: tables with centred headings and
 * right-aligned cells, sizes in decimal units.
 *
 * <pre>
 * ┌─────────────────┬────────────┐
 * │    ENDPOINT     │    HASH    │
 * ├─────────────────┼────────────┤
 * │ 127.0.0.1:33379 │ 2018202296 │
 * └─────────────────┴────────────┘
 * </pre>
 */
package dev.balsa.tools.output;
