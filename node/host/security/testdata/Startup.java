import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.network.*;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.internals.*;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.storage.internals.log.LogConfig;
import scala.jdk.javaapi.CollectionConverters;

// Reads one configuration from each line, with tabs between the properties. Prints whether it passes
// the checks of Kafka's start: those of the configuration, of plugins, and of TLS and SASL.
class Startup {
    public static void main(String[] args) throws Exception {
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null; ) {
            var properties = new Properties();
            for (var setting : line.split("\t")) properties.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
            try {
                check(KafkaConfig.fromProps(properties, false));
                System.out.println("< starts");
            } catch (Throwable e) {
                while (e.getCause() != null) e = e.getCause();
                var text = String.valueOf(e.getMessage()).replace("requirement failed: ", "").replaceAll("\\s+", " ");
                System.out.println("< refused: " + text.substring(0, Math.min(text.length(), 100)).trim());
            }
        }
        System.exit(0);
    }

    static void check(KafkaConfig c) {
        LogConfig.validateBrokerLogConfigValues(c.extractLogConfigMap(), c.remoteLogManagerConfig().isRemoteStorageSystemEnabled());
        c.createNewAuthorizer(new org.apache.kafka.common.metrics.Metrics(), "broker");
        var credentials = new CredentialCache();
        ScramCredentialUtils.createCache(credentials, ScramMechanism.mechanismNames());
        var tokens = new DelegationTokenCache(ScramMechanism.mechanismNames());
        for (Endpoint e : CollectionConverters.asJava(c.listeners())) {
            var name = ListenerName.normalised(e.listener());
            ChannelBuilders.serverChannelBuilder(name, name.equals(c.interBrokerListenerName()), e.securityProtocol(), c,
                credentials, tokens, Time.SYSTEM, new LogContext(), version -> null).close();
        }
        var controller = ListenerName.normalised(c.controllerListenerNames().get(0));
        ChannelBuilders.clientChannelBuilder(c.effectiveListenerSecurityProtocolMap().get(controller), JaasContext.Type.SERVER, c,
            controller, c.saslMechanismControllerProtocol(), Time.SYSTEM, new LogContext()).close();
    }
}
