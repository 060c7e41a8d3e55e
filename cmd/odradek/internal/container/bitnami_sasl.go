package container

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"odradek/node/config"
)

// User is a SCRAM user to create if the cluster has none.
type User struct{ Mechanism, Name, Password string }

// login is a user name with its password. Without a password it is not used.
type login struct{ name, password string }

// addBitnamiSASL adds the mechanisms, the login modules and the SCRAM users of all listeners with SASL.
func (c *Config) addBitnamiSASL(v variables, node *config.Broker) error {
	clients, err := clientLogins(v)
	broker := c.nodeLogin(v, "KAFKA_INTER_BROKER", "user")
	controller := c.nodeLogin(v, "KAFKA_CONTROLLER", "controller_user")
	if err != nil || (len(clients) == 0 && broker.password+controller.password+c.JAASFile == "") {
		return err
	}
	if !node.IsSecured() {
		c.Warnings = append(c.Warnings, "the users in the variables are ignored: no listener uses SASL")
		return nil
	}
	c.setDefault("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512")
	settings := config.Security{Values: c.values()}
	for _, mechanism := range settings.List(config.SASLEnabledMechanisms) {
		c.addUsers(mechanism, clients...)
	}
	c.addUsers(settings.Text(config.SASLMechanismInterBrokerProtocol), broker)
	for _, l := range node.Listeners {
		settings.Listener = l.Name
		own := login{}
		if l.Name == node.InterBrokerListener {
			own = broker
		}
		if l.UsesSASL() {
			c.addLoginModules(settings, own, clients)
		}
	}
	toControllers := config.Listener{Name: node.ControllerListenerName, Protocol: node.ControllerProtocol}
	mechanism := settings.Values["sasl.mechanism.controller.protocol"]
	c.addUsers(mechanism, controller)
	for _, l := range append(slices.Clone(node.ControllerListeners), toControllers) {
		if l.UsesSASL() {
			c.setDefault(config.Security{Listener: l.Name}.FullName("sasl.enabled.mechanisms"), mechanism)
			c.addLoginModules(config.Security{Values: c.values(), Listener: l.Name}, controller, nil)
		}
	}
	return nil
}

// clientLogins returns the users in KAFKA_CLIENT_USERS.
func clientLogins(v variables) (all []login, _ error) {
	split := strings.NewReplacer(",", " ", ";", " ").Replace
	passwords := strings.Fields(split(v["KAFKA_CLIENT_PASSWORDS"]))
	names := strings.Fields(split(v["KAFKA_CLIENT_USERS"]))
	if len(names) == 0 && len(passwords) == 1 {
		names = []string{"user"}
	}
	if len(names) != len(passwords) {
		return nil, errors.New("KAFKA_CLIENT_PASSWORDS must have one password for each of KAFKA_CLIENT_USERS. " +
			"Commas, semicolons and blanks separate them")
	}
	for i, name := range names {
		all = append(all, login{name, passwords[i]})
	}
	return all, nil
}

// nodeLogin returns the user with which nodes log in. No password is a default.
func (c *Config) nodeLogin(v variables, prefix, defaultName string) login {
	name, password := v[prefix+"_USER"], v[prefix+"_PASSWORD"]
	if name != "" && password == "" {
		c.Warnings = append(c.Warnings, fmt.Sprintf("%s_USER is ignored: set %[1]s_PASSWORD", prefix))
	}
	return login{cmp.Or(name, defaultName), password}
}

func isSCRAM(mechanism string) bool {
	return mechanism == "SCRAM-SHA-256" || mechanism == "SCRAM-SHA-512"
}

func (c *Config) addUsers(mechanism string, logins ...login) {
	for _, l := range logins {
		if isSCRAM(mechanism) && l.password != "" {
			c.Users = append(c.Users, User{mechanism, l.name, l.password})
		}
	}
}

// addLoginModules configures PLAIN and SCRAM on a listener, unless a JAAS file does. The node logs in as own,
// which is accepted like the clients.
func (c *Config) addLoginModules(listener config.Security, own login, clients []login) {
	if c.JAASFile != "" {
		return
	}
	credentials, users := "", ""
	if own.password != "" {
		credentials = " username=" + quote(own.name) + " password=" + quote(own.password)
		clients = append(slices.Clone(clients), own)
	}
	for _, l := range clients {
		users += " " + quote("user_"+l.name) + "=" + quote(l.password)
	}
	const modules = "org.apache.kafka.common.security."
	for _, mechanism := range listener.List(config.SASLEnabledMechanisms) {
		key := listener.ForMechanism(mechanism).FullName("sasl.jaas.config")
		if mechanism == "PLAIN" {
			c.setDefault(key, modules+"plain.PlainLoginModule required"+credentials+users+";")
		} else if isSCRAM(mechanism) {
			c.setDefault(key, modules+"scram.ScramLoginModule required"+credentials+";")
		}
	}
}

var jaasEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\r", `\r`)

// quote returns a string in the syntax of JAAS.
func quote(text string) string { return `"` + jaasEscapes.Replace(text) + `"` }
