/** What the ports for clients and for members have in common when they serve HTTP. */
package dev.balsa.server.platform.http;
