// SPDX-License-Identifier: Apache-2.0
package shop;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.sql.DriverManager;
import java.util.concurrent.Executors;

/** Two threads that compete for one connection. */
public class Api {
    public static void main(String[] words) throws Exception {
        var server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.createContext("/", exchange -> {
            try (var db = DriverManager.getConnection("jdbc:postgresql://db/?user=postgres")) {
                var rival = Executors.newSingleThreadExecutor().submit(() ->
                    db.createStatement().execute("DELETE FROM t_rival")); // at t_rival
                db.prepareStatement("DELETE FROM t_first").execute(); // at t_first
                rival.get();
                exchange.sendResponseHeaders(204, -1);
            } catch (Exception error) {
                throw new IllegalStateException(error);
            }
        });
        server.start();
    }
}
