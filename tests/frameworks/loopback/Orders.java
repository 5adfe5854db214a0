// SPDX-License-Identifier: Apache-2.0
// Starts Spring Boot on a random port, and calls it from the same process.
import java.net.URI;
import java.net.http.*;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.*;

@EnableAutoConfiguration
@RestController
public class Orders {
    @Autowired JdbcTemplate sql;

    @PostMapping("/orders")
    ResponseEntity<String> order() {
        if (sql.update("INSERT INTO orders VALUES (1) ON CONFLICT DO NOTHING") == 0) return ResponseEntity.status(409).build();
        sql.update("INSERT INTO items VALUES (1)");
        return ResponseEntity.status(201).build();
    }

    public static void main(String[] unused) throws Exception {
        try (var context = SpringApplication.run(Orders.class, "--server.port=0",
                "--spring.datasource.url=jdbc:postgresql://db/postgres?user=postgres", "--spring.datasource.hikari.maximum-pool-size=1")) {
            var url = URI.create("http://localhost:" + context.getEnvironment().getProperty("local.server.port") + "/orders");
            context.getBean(JdbcTemplate.class).execute("CREATE TABLE orders (n int UNIQUE); CREATE TABLE items (n int)");
            var request = HttpRequest.newBuilder(url).POST(HttpRequest.BodyPublishers.ofString("tea")).build();
            int status = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).statusCode();
            System.out.println("1..1\n" + (status == 201 ? "ok" : "not ok") + " 1 - orders");
        }
    }
}
