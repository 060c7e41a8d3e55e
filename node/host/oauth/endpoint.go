package oauth

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"time"

	"odradek/node/config"
	"odradek/node/host/certs"
)

// Limits of a request to the identity provider.
const (
	requestTimeout   = 5 * time.Second
	maxResponseBytes = 1 << 20
)

// endpoint is a URL of the identity provider, or a file.
type endpoint struct {
	url    *url.URL
	client *http.Client
}

// newEndpoint returns the endpoint in a setting. Its ssl.* settings are options of the JAAS module.
func newEndpoint(s config.Security, key config.TextKey, options map[string]string) (*endpoint, error) {
	u, err := url.Parse(s.Text(key))
	if err != nil || (u.Scheme != "http" && u.Scheme != "https" && u.Scheme != "file") {
		return nil, fmt.Errorf("%s must be an https, http or file URL", key)
	}
	store, err := certs.Open(config.Security{Values: options}, "")
	if err != nil {
		return nil, fmt.Errorf("options of OAuthBearerLoginModule: %w", err)
	}
	transport := &http.Transport{TLSClientConfig: store.Client(u.Hostname()), DisableKeepAlives: true}
	return &endpoint{u, &http.Client{Transport: transport, Timeout: requestTimeout}}, nil
}

func (e *endpoint) isFile() bool { return e.url.Scheme == "file" }

// read returns the content of the file, or the body of the response to a request.
func (e *endpoint) read(ctx context.Context, method string, header http.Header, body io.Reader) ([]byte, error) {
	if e.isFile() {
		return os.ReadFile(cmp.Or(e.url.Path, e.url.Opaque))
	}
	req, err := http.NewRequestWithContext(ctx, method, e.url.String(), body)
	if err != nil {
		return nil, err
	}
	req.Header = header
	req.Header.Set("Accept", "application/json")
	resp, err := e.client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		return nil, fmt.Errorf("%s responds with status %d", e.url.Redacted(), resp.StatusCode)
	}
	return io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes))
}
