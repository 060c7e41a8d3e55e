package secrets

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"odradek/node/config"
)

// Module is an entry of a JAAS configuration.
type Module struct {
	Class   string // without the package, for instance PlainLoginModule
	Options map[string]string
}

// Modules are the entries of one section.
type Modules []Module

// Has reports whether there is a module of a class.
func (all Modules) Has(class string) bool {
	return slices.ContainsFunc(all, func(m Module) bool { return m.Class == class })
}

// Options returns the options of all modules of a class. The first module that has an option sets it.
func (all Modules) Options(class string) map[string]string {
	options := map[string]string{}
	for _, m := range all {
		for key, value := range m.Options {
			if _, isSet := options[key]; !isSet && m.Class == class {
				options[key] = value
			}
		}
	}
	return options
}

// LoginModules returns the JAAS configuration for a mechanism from the first place that has one:
//
//	listener: listener.name.<listener>.<mechanism>.sasl.jaas.config, the sections <listener>.KafkaServer
//	          and KafkaServer of the JAAS file, sasl.jaas.config with a shorter prefix
//	client:   sasl.jaas.config, the section KafkaClient
func LoginModules(s config.Security) (Modules, error) {
	if s.Own(config.SASLJAASConfig) == "" {
		if modules, err := modulesFromFile(s.Listener); err != nil || modules != nil {
			return modules, err
		}
	}
	modules, err := parseModules(s.Text(config.SASLJAASConfig))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.FullName(config.SASLJAASConfig.String()), err)
	}
	return modules, nil
}

func modulesFromFile(listener string) (Modules, error) {
	file := strings.TrimPrefix(strings.TrimPrefix(systemProperties()["java.security.auth.login.config"], "="), "file:")
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("the JAAS file in KAFKA_OPTS: %w", err)
	}
	sections, err := parseSections(string(text), systemProperties())
	if err != nil {
		return nil, fmt.Errorf("JAAS file %s: %w", file, err)
	}
	if listener == "" {
		return sections["KafkaClient"], nil
	}
	if own := sections[strings.ToLower(listener)+".KafkaServer"]; own != nil {
		return own, nil
	}
	return sections["KafkaServer"], nil
}

var systemPropertyForm = regexp.MustCompile(`(?:^|\s)["']?-D([^=\s]+)=(\S*)`)

// systemProperties returns the options -Dname=value of the environment variable KAFKA_OPTS.
func systemProperties() map[string]string {
	all := map[string]string{}
	for _, m := range systemPropertyForm.FindAllStringSubmatch(os.Getenv("KAFKA_OPTS"), -1) {
		all[m[1]] = strings.Trim(m[2], `"'`)
	}
	return all
}
