// SPDX-License-Identifier: Apache-2.0
// The application of orders.sh, with Spring's MockMvc and @Transactional tests.
import static org.junit.Assert.assertEquals;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.*;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.*;

import com.zaxxer.hikari.HikariDataSource;
import org.junit.Test;
import org.junit.runner.RunWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.*;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.junit4.SpringRunner;
import org.springframework.test.context.web.WebAppConfiguration;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.*;
import org.springframework.web.context.WebApplicationContext;

@RunWith(SpringRunner.class)
@ContextConfiguration(classes = OrdersTest.Orders.class)
@WebAppConfiguration
@Transactional
public class OrdersTest {
    @RestController
    public static class Orders {
        final HikariDataSource pool = new HikariDataSource();
        final JdbcTemplate sql = new JdbcTemplate(pool);

        Orders() {
            pool.setJdbcUrl("jdbc:" + System.getenv().getOrDefault("DB", "postgresql").replace("mysql", "mariadb") + "://db/postgres?sslMode=disable");
            pool.setUsername("postgres");
            pool.setMaximumPoolSize(System.getenv("RACES") == null ? 1 : 2);
        }

        @Bean
        DataSourceTransactionManager transactions() {
            return new DataSourceTransactionManager(pool);
        }

        @PostMapping("/orders")
        ResponseEntity<String> create(@RequestParam("name") String name) {
            Runnable write = () -> {
                sql.update("INSERT INTO orders VALUES (?)", name);
                sql.update("INSERT INTO items VALUES (?)", name);
            };
            try {
                if (System.getenv("FIXED") == null) write.run();
                else new TransactionTemplate(transactions()).executeWithoutResult(status -> write.run());
            } catch (DuplicateKeyException error) {
                return ResponseEntity.status(409).build();
            } catch (RuntimeException error) {
                // Spring 6.2 answers 200 if the cause is an EOFException.
                throw new IllegalStateException("the database failed");
            }
            return ResponseEntity.status(201).build();
        }

        /** These are the routes for `races` in common.sh. */
        @PostMapping("/{route}")
        ResponseEntity<String> team(@PathVariable("route") String route) {
            return new TransactionTemplate(transactions()).execute(status -> {
                if (route.equals("locked") || System.getenv("FIXED") != null) sql.execute("SELECT pg_advisory_xact_lock(1)");
                if (count("teams") > 0) return ResponseEntity.status(409).build();
                sql.update("INSERT INTO teams VALUES (?)", route);
                return ResponseEntity.status(201).build();
            });
        }

        @GetMapping(path = "/orders", produces = "application/json")
        String index() {
            return "{\"orders\":" + count("orders") + ",\"items\":" + count("items") + "}";
        }

        int count(String table) {
            return sql.queryForObject("SELECT count(*) FROM " + table, Integer.class);
        }
    }

    @Autowired Orders orders;
    @Autowired WebApplicationContext context;

    void order(MockMvc mvc, String race) throws Exception {
        if (System.getenv("RACES") != null) {
            mvc.perform(post(race)).andExpect(status().isCreated());
            return;
        }
        assertEquals(1, orders.sql.update("DELETE FROM items WHERE name = 'seed'"));
        mvc.perform(post("/orders").param("name", "tea")).andExpect(status().isCreated());
        mvc.perform(get("/orders")).andExpect(content().string("{\"orders\":2,\"items\":1}"));
    }

    MockMvc mvc() {
        return (System.getenv("STANDALONE") == null ? MockMvcBuilders.webAppContextSetup(context) : MockMvcBuilders.standaloneSetup(orders)).build();
    }

    @Test
    public void first() throws Exception {
        order(mvc(), "/racy");
    }

    @Test
    public void second() throws Exception {
        order(mvc(), "/locked");
    }
}
