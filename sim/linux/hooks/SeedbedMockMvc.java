// SPDX-License-Identifier: Apache-2.0
// Marks the requests of Spring's MockMvc, in a servlet filter before all others.
// It uses reflection, so that it fits both javax.servlet and jakarta.servlet.
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.*;
import java.lang.instrument.*;
import java.lang.reflect.*;
import java.nio.file.*;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.*;
import java.util.concurrent.Callable;
import javax.sql.DataSource;

public final class SeedbedMockMvc implements ClassFileTransformer {
    private static final String MARKS = System.getenv("SEEDBED_MARKS");
    private static final String RESULT = "org.springframework.test.web.servlet.MockMvc.MVC_RESULT_ATTRIBUTE";
    private static ClassLoader spring;
    /** The tables before the current test's first commit; empty until then. */
    private static Map<DataSource, Map<String, String>> saved = new LinkedHashMap<>();

    public static void start(Instrumentation agent) {
        agent.addTransformer(new SeedbedMockMvc());
    }

    /** Changes one constant of MockFilterChain, so that it calls this class to make its list of filters. */
    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> old, java.security.ProtectionDomain domain, byte[] code) {
        if (!"org/springframework/mock/web/MockFilterChain".equals(name)) return null;
        String text = new String(code, ISO_8859_1);
        if (!text.contains("addObjectToArray") || loader.getResource("SeedbedMockMvc.class") == null) {
            note("#aside mockmvc: the hook does not fit this version of Spring, or its class loader");
            return null;
        }
        spring = loader;
        return text.replace("\0\44org/springframework/util/ObjectUtils", "\0\16SeedbedMockMvc").getBytes(ISO_8859_1);
    }

    public static Object[] addObjectToArray(Object[] others, Object servlet) {
        List<Object> filters = new ArrayList<>(Arrays.asList(others));
        Class<?> filter = servlet.getClass().getInterfaces()[0];
        filters.add(servlet);
        filters.add(0, proxy(filter, "doFilter", (self, method, with) -> {
            Callable<Object> plain = () -> call(with[2], "doFilter", with[0], with[1]);
            boolean performed = type("mock.web.MockHttpServletRequest").isInstance(with[0]) && call(with[0], "getAttribute", RESULT) != null;
            if (!performed || call(with[0], "getAsyncContext") != null) return plain.call();
            return committed(() -> mark(chain(method.getParameterTypes()[2], filters, 1), with[0], with[1], plain), plain);
        }));
        return filters.toArray((Object[]) Array.newInstance(filter, 0));
    }

    /** Returns a FilterChain that serves any number of requests. */
    private static Object chain(Class<?> type, List<Object> filters, int at) {
        return proxy(type, "doFilter", (self, method, with) ->
            at == filters.size() ? null : call(filters.get(at), "doFilter", with[0], with[1], chain(type, filters, at + 1)));
    }

    private static Object mark(Object chain, Object request, Object response, Callable<Object> plain) throws Exception {
        Object unused;
        String first;
        try {
            unused = copy(request);
            first = describe(request);
        } catch (ReflectiveOperationException error) {
            note("#aside mockmvc: " + error);
            return plain.call();
        }
        note("#hook mockmvc");
        awaitTwin(chain, unused, first);
        try (RandomAccessFile marks = new RandomAccessFile(MARKS, "rw")) {
            marks.writeBytes(first);
            Exception error = answer(marks, chain, request, response);
            for (String text = read(marks); !text.isEmpty(); text = read(marks)) {
                repeat(marks, chain, text.startsWith(first.split("\r", 2)[0]) ? copy(unused) : get(text, unused));
            }
            if (error != null) throw error;
        }
        return null;
    }

    private static void repeat(RandomAccessFile marks, Object chain, Object request) throws Exception {
        Object reply = type("mock.web.MockHttpServletResponse").getConstructor().newInstance();
        Constructor<?> result = type("test.web.servlet.DefaultMvcResult").getDeclaredConstructors()[0];
        result.setAccessible(true);
        call(request, "setAttribute", RESULT, result.newInstance(request, reply));
        answer(marks, chain, request, reply);
    }

    /** Starts the thread for a twin. It gets the mock login, and the request that MockMvc gives to the test's thread. */
    private static void awaitTwin(Object chain, Object unused, String first) throws Exception {
        String holder = "security.core.context.SecurityContextHolder";
        boolean secured = spring.getResource("org/springframework/" + holder.replace('.', '/') + ".class") != null;
        Object login = secured ? call(type(holder), "getContext") : null;
        RandomAccessFile file = new RandomAccessFile(MARKS + "-twin", "rw");
        Thread thread = new Thread(new java.util.concurrent.FutureTask<>(() -> {
            try (RandomAccessFile marks = file) {
                if (!read(marks).equals(first)) return null; // no other request can be made from its text
                Object request = copy(unused);
                if (secured) call(type(holder), "setContext", login);
                for (Constructor<?> make : type("web.context.request.ServletRequestAttributes").getConstructors()) {
                    if (make.getParameterCount() == 1) call(type("web.context.request.RequestContextHolder"), "setRequestAttributes", make.newInstance(request));
                }
                repeat(marks, chain, request);
                return null;
            }
        }));
        thread.setDaemon(true);
        thread.start();
    }

    /** Calls the application, and writes its answer. Returns the exception that escaped, or null. */
    private static Exception answer(RandomAccessFile marks, Object chain, Object request, Object response) throws Exception {
        try {
            call(chain, "doFilter", request, response);
        } catch (Exception error) {
            marks.writeBytes("HTTP/1.1 500 \r\nContent-Length: 0\r\n\r\n");
            return error;
        }
        if ((Boolean) call(request, "isAsyncStarted")) note("#aside mockmvc: it cannot read asynchronous answers");
        else marks.writeBytes(message("HTTP/1.1 " + call(response, "getStatus") + " ", response, ""));
        return null;
    }

    private static String read(RandomAccessFile marks) throws IOException {
        StringBuilder text = new StringBuilder();
        byte[] bytes = new byte[8192];
        for (int size = marks.read(bytes); size > 0; size = marks.read(bytes)) text.append(new String(bytes, 0, size, ISO_8859_1));
        return text.toString();
    }

    /** A test may give parameters without a query or body. The text has them where a browser puts them. */
    private static String describe(Object request) throws Exception {
        StringJoiner form = new StringJoiner("&");
        for (Object name : list(call(request, "getParameterNames"))) {
            for (String value : (String[]) call(request, "getParameterValues", name)) {
                form.add(java.net.URLEncoder.encode(name + "=" + Objects.toString(value, ""), "UTF-8").replaceFirst("%3D", "=").replace("+", "%20"));
            }
        }
        boolean reads = call(request, "getMethod").equals("GET");
        String query = Objects.toString(reads ? form : call(request, "getQueryString"), "");
        String target = call(request, "getRequestURI").toString().replaceFirst("^/?", "/") + (query.isEmpty() ? "" : "?" + query);
        return message(call(request, "getMethod") + " " + target + " HTTP/1.1", request, reads ? "" : form.toString());
    }

    private static String message(String line, Object mock, String defaultBody) throws Exception {
        StringBuilder text = new StringBuilder(line);
        for (Object name : list(call(mock, "getHeaderNames"))) {
            if (name.toString().matches("(?i)content-length|transfer-encoding")) continue;
            for (Object value : list(call(mock, "getHeaders", name))) text.append("\r\n" + (name + ": " + value).replaceAll("[^ -~]", " "));
        }
        byte[] bytes = (byte[]) call(mock, "getContentAsByteArray");
        String body = bytes == null ? defaultBody : new String(bytes, ISO_8859_1);
        return text + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static Object copy(Object request) throws Exception {
        Object copy = request.getClass().getConstructor().newInstance();
        for (Class<?> type = request.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                field.setAccessible(true);
                if (Modifier.isStatic(field.getModifiers())) continue;
                if (field.get(copy) instanceof Map) Map.class.getMethod("putAll", Map.class).invoke(field.get(copy), field.get(request));
                else field.set(copy, field.get(request));
            }
        }
        return copy;
    }

    /** Returns the GET in the text. It has the user of the first request, because a mock login is in no header. */
    private static Object get(String text, Object first) throws Exception {
        Object builder = call(type("test.web.servlet.request.MockMvcRequestBuilders"), "get", new java.net.URI(text.split(" ")[1]));
        Object request = call(call(builder, "contextPath", call(first, "getContextPath")), "buildRequest", call(first, "getServletContext"));
        for (String line : text.split("\r\n")) {
            if (line.contains(": ")) call(request, "addHeader", (Object[]) line.split(": ", 2));
        }
        for (Object name : list(call(first, "getAttributeNames"))) call(request, "setAttribute", name, call(first, "getAttribute", name));
        for (String part : Arrays.asList("Session", "Cookies", "UserPrincipal")) call(request, "set" + part, call(first, "get" + part));
        return request;
    }

    /** Commits the test's transaction before a request, and begins another after it, whose rollback restores the tables. */
    private static Object committed(Callable<Object> marked, Callable<Object> plain) throws Exception {
        if (spring.getResource("org/springframework/transaction/TransactionStatus.class") == null) return marked.call();
        Class<?> test = type("test.context.transaction.TestTransaction");
        Class<?> manager = type("transaction.support.TransactionSynchronizationManager");
        if (!(Boolean) call(manager, "isActualTransactionActive")) return marked.call();
        Map<DataSource, Map<String, String>> before = new LinkedHashMap<>(saved);
        try {
            for (Object key : ((Map<?, ?>) call(manager, "getResourceMap")).keySet()) {
                if (key instanceof DataSource && saved.isEmpty()) before.put((DataSource) key, tables((DataSource) key, new HashMap<>()));
            }
        } catch (Exception error) {
            before.clear();
            note("#aside mockmvc: it cannot save the tables: " + error.getMessage());
        }
        if (before.isEmpty() || !(Boolean) call(test, "isActive")) {
            note("#transaction mockmvc");
            return plain.call();
        }
        note("#hook mockmvc");
        String flag = (Boolean) call(test, "isFlaggedForRollback") ? "flagForRollback" : "flagForCommit";
        call(test, "flagForCommit");
        call(test, "end");
        try {
            return marked.call();
        } finally {
            retry(() -> call(test, "start"));
            call(test, flag);
            saved = before;
            Class<?> listener = type("transaction.support.TransactionSynchronization");
            call(manager, "registerSynchronization", proxy(listener, "afterCompletion", (self, method, with) -> {
                saved = new LinkedHashMap<>();
                if (with[0].equals(listener.getField("STATUS_COMMITTED").get(null))) return null;
                for (DataSource source : before.keySet()) retry(() -> tables(source, before.get(source)));
                return null;
            }));
        }
    }

    /** Returns the committed tables, and restores those that differ from the wanted ones. */
    private static Map<String, String> tables(DataSource source, Map<String, String> wanted) throws Exception {
        // The test may hold the only connection of its pool.
        boolean pooled = source.getClass().getSimpleName().equals("HikariDataSource");
        DataSource direct = pooled ? (DataSource) call(call(source, "getHikariPoolMXBean"), "getUnwrappedDataSource") : source;
        try (Connection connection = direct.getConnection(); Statement sql = connection.createStatement()) {
            String kind = connection.getMetaData().getDatabaseProductName();
            Path file = Paths.get("/.seedbed", kind.toLowerCase(Locale.ROOT).replace("mariadb", "mysql") + ".sql");
            if (!Files.exists(file)) throw new IOException("the tests use " + kind + ", not PostgreSQL or MySQL");
            String[] steps = new String(Files.readAllBytes(file), ISO_8859_1).replaceAll("--.*\n", "").split("\n\n");
            Map<String, String> found = new TreeMap<>();
            connection.setAutoCommit(true);
            sql.setEscapeProcessing(false);
            sql.execute(steps[0]);
            try {
                ResultSet rows = sql.executeQuery(steps[1]);
                rows.next();
                for (rows = sql.executeQuery(rows.getString(1)); rows.next();) found.put(rows.getString(1), rows.getString(2));
                for (String delete : found.keySet()) {
                    if (!wanted.containsKey(delete) || wanted.get(delete).equals(found.get(delete))) continue;
                    sql.execute(delete);
                    sql.execute(wanted.get(delete));
                }
            } finally {
                sql.execute(steps[2]);
            }
            return found;
        }
    }

    /** A fault may outlast its request. */
    private static Object retry(Callable<Object> action) throws Exception {
        for (int seconds = 1; ; seconds *= 2) {
            try {
                return action.call();
            } catch (Exception error) {
                if (seconds > 32) throw error;
                Thread.sleep(seconds * 1000L);
            }
        }
    }

    private static void note(String text) {
        try (OutputStream marks = new FileOutputStream(MARKS)) {
            marks.write((text.split("\n")[0] + "\n").getBytes("UTF-8"));
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return spring.loadClass("org.springframework." + name);
    }

    private static Collection<?> list(Object items) {
        return items instanceof Enumeration ? Collections.list((Enumeration<?>) items) : (Collection<?>) items;
    }

    /** Implements one method of an interface. The others do nothing. */
    private static Object proxy(Class<?> type, String name, InvocationHandler handler) {
        return Proxy.newProxyInstance(spring, new Class<?>[] {type}, (self, method, with) -> {
            if (method.getDeclaringClass() == Object.class) return method.invoke(handler, with);
            return method.getName().equals(name) ? handler.invoke(self, method, with) : Integer.valueOf(0);
        });
    }

    /** Calls the first method with that name and number of arguments. It is static if the target is a class. */
    private static Object call(Object target, String name, Object... with) throws Exception {
        for (Method method : (target instanceof Class ? (Class<?>) target : target.getClass()).getMethods()) {
            if (!method.getName().equals(name) || method.getParameterCount() != with.length) continue;
            try {
                method.setAccessible(true);
                return method.invoke(target, with);
            } catch (InvocationTargetException error) {
                if (error.getCause() instanceof Error) throw (Error) error.getCause();
                throw (Exception) error.getCause();
            }
        }
        throw new NoSuchMethodException(name);
    }
}
