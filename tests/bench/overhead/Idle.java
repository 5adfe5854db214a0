// SPDX-License-Identifier: Apache-2.0
// A web server at the address and port of its arguments.
import com.sun.net.httpserver.*;
import java.net.*;

public class Idle {
    public static void main(String[] words) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(words[0], Integer.parseInt(words[1])), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 5);
            exchange.getResponseBody().write("alive".getBytes());
            exchange.close();
        });
        server.start();
        System.out.println("listening");
    }
}
