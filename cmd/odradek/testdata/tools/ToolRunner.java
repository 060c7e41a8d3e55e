import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.lang.reflect.InvocationTargetException;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs Kafka's tools one after the other in one JVM. Each line of the input is a JSON list: standard
 * input, main class, arguments. Each line of the output is the result.
 */
public class ToolRunner {
    final ByteArrayOutputStream out = new ByteArrayOutputStream(), err = new ByteArrayOutputStream();
    final List<Runnable> shutdownHooks = new ArrayList<>();
    Map<String, Object> result;

    public static void main(String[] args) throws Exception {
        var calls = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        var results = new PrintStream(System.out, true, UTF_8);
        var json = new ObjectMapper();
        for (String line; (line = calls.readLine()) != null; ) {
            String[] call = json.readValue(line, String[].class);
            var run = new FutureTask<>(() -> new ToolRunner().run(call));
            new Thread(run).start();
            try {
                results.println(json.writeValueAsString(run.get(2, TimeUnit.MINUTES)));
            } catch (TimeoutException | ExecutionException e) {
                break;
            }
        }
        Runtime.getRuntime().halt(0);
    }

    Map<String, Object> run(String[] call) throws Exception {
        System.setIn(new ByteArrayInputStream(call[0].getBytes(UTF_8)));
        System.setOut(new PrintStream(out, true, UTF_8));
        System.setErr(new PrintStream(err, true, UTF_8));
        Exit.setShutdownHookAdder((name, hook) -> shutdownHooks.add(hook));
        Exit.setExitProcedure((code, message) -> {
            exit(code);
            throw new Error("exit");
        });
        try {
            Class.forName(call[1]).getMethod("main", String[].class).invoke(null, (Object) Arrays.copyOfRange(call, 2, call.length));
            exit(0);
        } catch (InvocationTargetException e) {
            e.getCause().printStackTrace();
            exit(1);
        }
        return result;
    }

    /** Keeps the result of the first exit. The tool may print more while its stack unwinds. */
    void exit(int code) {
        if (result == null) {
            shutdownHooks.forEach(Runnable::run);
            result = Map.of("Stdout", out.toString(UTF_8), "Stderr", err.toString(UTF_8), "Code", code);
        }
    }
}
