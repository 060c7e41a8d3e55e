package secrets

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"odradek/node/config"
)

// Providers are the config providers of a configuration, by name (KIP-297, KIP-421).
type Providers map[string]provider

// provider returns the value of the variable ${name:path:key}.
type provider func(path, key string) (string, error)

// variableForm matches ${name:key} and ${name:path:key}.
var variableForm = regexp.MustCompile(`\$\{([^}:]*):(?:([^}:]*):)?([^}]*)\}`)

// NewProviders returns the providers that config.providers names.
func NewProviders(values map[string]string) Providers {
	s, all := config.Security{Values: values}, Providers{}
	for _, name := range s.List(config.ConfigProviders) {
		classKey, pathsKey, patternKey := config.ProviderKeys(name)
		paths := allowedPaths(s.List(pathsKey))
		switch class := s.Text(classKey); strings.TrimPrefix(class, "org.apache.kafka.common.config.provider.") {
		case "FileConfigProvider":
			all[name] = paths.readProperty
		case "DirectoryConfigProvider":
			all[name] = paths.readFromDirectory
		case "EnvVarConfigProvider":
			all[name] = environment(s.Text(patternKey))
		default:
			all[name] = func(_, _ string) (string, error) {
				return "", fmt.Errorf(
					"%s is %q: use Kafka's FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider",
					classKey, class)
			}
		}
	}
	return all
}

// Resolve returns settings with the values of their variables. A variable without a value is an error:
// its text must not become a password. Text that names no provider is not a variable.
func (all Providers) Resolve(settings []config.Setting) (resolved []config.Setting, failed error) {
	for _, s := range settings {
		s.Value = variableForm.ReplaceAllStringFunc(s.Value, func(variable string) string {
			m := variableForm.FindStringSubmatch(variable)
			if all[m[1]] == nil {
				return variable
			}
			value, err := all[m[1]](m[2], m[3])
			if err != nil {
				failed = errors.Join(failed, fmt.Errorf("%s: %s: %w", s.Key, variable, err))
			}
			return value
		})
		resolved = append(resolved, s)
	}
	return resolved, failed
}

// environment returns a provider for the environment variables whose names match a pattern; "": all.
func environment(pattern string) provider {
	return func(_, name string) (string, error) {
		if allowed, err := regexp.MatchString("^(?:"+pattern+")$", name); pattern != "" && !allowed {
			return "", errors.Join(errors.New("the name does not match allowlist.pattern"), err)
		}
		value, ok := os.LookupEnv(name)
		if !ok {
			return "", errors.New("the environment variable is not set")
		}
		return value, nil
	}
}

// allowedPaths are the files and directories that a provider may read (KIP-993); empty: all.
type allowedPaths []string

func (a allowedPaths) read(file string) (string, error) {
	contains := func(dir string) bool {
		relative, err := filepath.Rel(dir, file)
		return err == nil && filepath.IsLocal(relative)
	}
	if len(a) > 0 && !slices.ContainsFunc(a, contains) {
		return "", errors.New("the file is not in allowed.paths")
	}
	data, err := ReadFile(filepath.Clean(file))
	return string(data), err
}

func (a allowedPaths) readFromDirectory(dir, name string) (string, error) {
	return a.read(filepath.Join(dir, name))
}

func (a allowedPaths) readProperty(file, key string) (string, error) {
	text, err := a.read(file)
	if err != nil {
		return "", err
	}
	settings, err := config.Parse(text)
	value, ok := config.Values(settings)[key]
	if err == nil && !ok {
		err = errors.New("the file does not have this key")
	}
	return value, err
}
