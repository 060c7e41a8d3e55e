import java.io.*;
import java.net.InetAddress;
import java.util.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.security.auth.*;
import org.apache.kafka.metadata.authorizer.*;
import org.apache.kafka.server.authorizer.*;

/** Runs the commands of kafka_test.go on Kafka's StandardAuthorizer, and prints a line for each. */
public class Decisions {
    record Context(KafkaPrincipal principal, InetAddress clientAddress) implements AuthorizableRequestContext {
        public String listenerName() { return "PLAINTEXT"; }
        public SecurityProtocol securityProtocol() { return SecurityProtocol.PLAINTEXT; }
        public int requestType() { return 0; }
        public int requestVersion() { return 0; }
        public String clientId() { return ""; }
        public int correlationId() { return 0; }
    }

    static StandardAuthorizer authorizer;

    public static void main(String[] args) throws IOException {
        var in = new BufferedReader(new InputStreamReader(System.in, "UTF-8"));
        try (var out = new PrintWriter(System.out)) {
            for (String line; (line = in.readLine()) != null; ) {
                out.println(run(line.split(" ", -1)));
            }
        }
    }

    static Object run(String[] f) throws IOException {
        switch (f[0]) {
            case "new" -> {
                authorizer = new StandardAuthorizer();
                authorizer.configure(Map.of("super.users", f[1], "allow.everyone.if.no.acl.found", f[2]));
                authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
                authorizer.completeInitialLoad();
            }
            case "add" -> authorizer.addAcl(id(f[8]),
                new StandardAcl(type(f[1]), f[2], pattern(f[3]), f[4], f[5], operation(f[6]), permission(f[7])));
            case "remove" -> authorizer.removeAcl(id(f[1]));
            case "find" -> {
                var found = new ArrayList<AclBinding>();
                authorizer.acls(new AclBindingFilter(new ResourcePatternFilter(type(f[1]), orNull(f[2]), pattern(f[3])),
                    new AccessControlEntryFilter(orNull(f[4]), orNull(f[5]), operation(f[6]), permission(f[7])))).forEach(found::add);
                return found.size();
            }
            case "any" -> {
                return authorizer.authorizeByResourceType(context(f), operation(f[3]), type(f[4])) == AuthorizationResult.ALLOWED;
            }
            case "decide" -> {
                var action = new Action(operation(f[3]), new ResourcePattern(type(f[4]), f[5], PatternType.LITERAL), 1, false, false);
                return authorizer.authorize(context(f), List.of(action)).get(0) == AuthorizationResult.ALLOWED;
            }
        }
        return authorizer.aclCount();
    }

    static Context context(String[] f) throws IOException {
        String[] principal = f[1].split(":", 2);
        return new Context(new KafkaPrincipal(principal[0], principal[1]), InetAddress.getByName(f[2]));
    }

    static String orNull(String s) { return s.equals("null") ? null : s; }
    static Uuid id(String s) { return new Uuid(1, Long.parseLong(s)); }
    static ResourceType type(String s) { return ResourceType.fromCode(Byte.parseByte(s)); }
    static PatternType pattern(String s) { return PatternType.fromCode(Byte.parseByte(s)); }
    static AclOperation operation(String s) { return AclOperation.fromCode(Byte.parseByte(s)); }
    static AclPermissionType permission(String s) { return AclPermissionType.fromCode(Byte.parseByte(s)); }
}
