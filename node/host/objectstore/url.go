package objectstore

import (
	"errors"
	"net/url"
	"regexp"
	"strings"
)

const (
	urlFix         = "use file:///absolute/path or s3://bucket/prefix"
	endpointFix    = "use http://host:port or https://host:port, without credentials"
	credentialsFix = "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or attach an IAM role"
)

var (
	bucketPattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)
	regionPattern = regexp.MustCompile(`^[A-Za-z0-9-]{1,32}$`)
)

func openBackend(text string) (backend, error) {
	u, err := url.Parse(text)
	if err != nil {
		return nil, errors.New("the URL is malformed: " + urlFix)
	}
	path := strings.TrimSuffix(strings.TrimPrefix(u.Path, "/"), "/")
	switch {
	case u.Scheme != "file" && u.Scheme != "s3":
		return nil, errors.New("the scheme of the URL is missing or unknown: " + urlFix)
	case u.User != nil:
		return nil, errors.New("the URL contains credentials: remove them, and " + credentialsFix)
	case strings.Contains(text, "#"):
		return nil, errors.New("the URL has a fragment: remove it, or write # as %23")
	case path != "" && !isPlainPath(path):
		return nil, errors.New(`the path of the URL has an empty, "." or ".." element: remove it`)
	case u.Scheme == "s3":
		if !bucketPattern.MatchString(u.Host) {
			return nil, errors.New("the URL has no valid bucket name: use s3://bucket?endpoint=http://host:port")
		}
		params, err := parseParams(u.RawQuery)
		if err != nil {
			return nil, err
		}
		return openBucket(u.Host, path, params)
	case u.Host != "" || path == "":
		return nil, errors.New("the URL has no absolute path: use file:///absolute/path, with three slashes")
	case u.RawQuery != "":
		return nil, errors.New("a file URL takes no parameters: remove them")
	}
	return directory{root: "/" + path}, nil
}

func parseParams(query string) (url.Values, error) {
	params, err := url.ParseQuery(query)
	if err != nil {
		return nil, errors.New("the parameters of the URL are malformed: use ?name=value&name=value")
	}
	for name, values := range params {
		switch value := values[0]; {
		case name != "endpoint" && name != "region" && name != "path-style":
			return nil, errors.New("the URL has an unknown parameter: use only endpoint, region and path-style")
		case len(values) > 1:
			return nil, errors.New("the URL repeats the parameter " + name + ": keep one")
		case name == "endpoint" && !isEndpoint(value):
			return nil, errors.New("the endpoint in the URL is invalid: " + endpointFix)
		case name == "region" && !regionPattern.MatchString(value):
			return nil, errors.New("the region in the URL is invalid: use a name such as eu-west-1")
		case name == "path-style" && value != "true" && value != "false":
			return nil, errors.New("path-style in the URL is invalid: use true or false")
		}
	}
	return params, nil
}

func isEndpoint(text string) bool {
	u, err := url.Parse(text)
	if err != nil || strings.ContainsAny(text, "@?#") {
		return false
	}
	return (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != ""
}
