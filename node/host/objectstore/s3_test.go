package objectstore

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"odradek/node/env"
)

// isolate replaces the AWS configuration of the user.
func isolate(t *testing.T) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("AWS_CONFIG_FILE", os.DevNull)
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", os.DevNull)
	t.Setenv("AWS_ACCESS_KEY_ID", "HIDDEN")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "HIDDEN")
	t.Setenv("AWS_MAX_ATTEMPTS", "1")
}

func serve(t *testing.T, handler http.HandlerFunc) *Store {
	isolate(t)
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return open(t, "s3://bucket/prefix?endpoint="+server.URL)
}

// checkError checks that err contains text but no secret, and wraps no error of env but want, which may be nil.
func checkError(t *testing.T, err, want error, text string) {
	t.Helper()
	ok := err != nil && strings.Contains(err.Error(), text) && !strings.Contains(err.Error(), "HIDDEN")
	for _, kind := range []error{env.ErrNoObject, env.ErrCondition, env.ErrStoreDenied, env.ErrStoreSetup} {
		ok = ok && errors.Is(err, kind) == (kind == want)
	}
	if !ok {
		t.Errorf("got %v, want %v with %q", err, want, text)
	}
}

func TestErrorResponsesAreTranslated(t *testing.T) {
	for _, c := range []struct {
		status int
		code   string
		want   error
		text   string
	}{
		{301, "PermanentRedirect", env.ErrStoreSetup, "?region="},
		{400, "HIDDEN", nil, "400"},
		{403, "InvalidAccessKeyId", env.ErrStoreDenied, "AWS_ACCESS_KEY_ID"},
		{403, "AccessDenied", env.ErrStoreDenied, "s3:PutObject"},
		{403, "RequestTimeTooSkewed", nil, "clocks"},
		{404, "NoSuchKey", env.ErrCondition, ""},
		{404, "NoSuchBucket", env.ErrStoreSetup, "create it"},
		{409, "ConditionalRequestConflict", nil, "Conflict"},
		{501, "NotImplemented", env.ErrStoreSetup, "conditional"},
		{503, "NoSuchBucket", nil, "503"},
	} {
		s := serve(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			fmt.Fprintf(w, "<Error><Code>%s</Code><Message>HIDDEN</Message></Error>", c.code)
		})
		checkError(t, put(s, "a", "x", "etag"), c.want, c.text)
	}
}

func TestANetworkFailureIsTransientButMissingCredentialsAreNot(t *testing.T) {
	const url = "s3://bucket?endpoint=http://127.0.0.1:1"
	isolate(t)
	checkError(t, get(open(t, url), "a").Err, nil, "refused")
	t.Setenv("AWS_ACCESS_KEY_ID", "")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	checkError(t, get(open(t, url), "a").Err, env.ErrStoreDenied, "AWS_ACCESS_KEY_ID")
}

func TestAFaultyResponseGivesNoWrongBytes(t *testing.T) {
	for _, c := range []struct {
		status, length      int
		header, value, want string
	}{
		{200, 2, "Content-Length", "5", "12<nil>"},
		{206, 2, "Content-Range", "bytes 0-4/9", "12<nil>"},
		{206, 2, "Content-Range", "bytes 2-6/9", errWrongRange.Error()},
		{206, 5, "Content-Length", "5", errWrongRange.Error()},
		{200, 0, "Content-Length", "9", "the connection was closed"},
		{200, 0, "Content-Length", fmt.Sprint(maxBytes + 1), errTooLarge.Error()},
	} {
		s := serve(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(c.header, c.value)
			w.WriteHeader(c.status)
			fmt.Fprint(w, "01234")
		})
		done := do(s, env.Store{Kind: env.GetObject, Key: "a", Off: 1, Len: c.length})
		if got := fmt.Sprint(string(done.Data), done.Err); !strings.HasPrefix(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestAPutHasNoChecksum(t *testing.T) {
	s := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		if h := fmt.Sprint(r.Header); !strings.Contains(h, "[UNSIGNED-PAYLOAD]") || strings.Contains(h, "Checksum") {
			t.Errorf("got the headers %s", h)
		}
	})
	must(t, put(s, "a", "x", ""))
}

func TestTheURLOverridesTheEnvironment(t *testing.T) {
	isolate(t)
	check := func(url, region string, pathStyle bool) {
		o := open(t, url).backend.(*bucket).client.Options()
		if o.Region != region || o.UsePathStyle != pathStyle {
			t.Errorf("%s: got region %s, path style %v", url, o.Region, o.UsePathStyle)
		}
	}
	check("s3://b", "us-east-1", false)
	t.Setenv("AWS_REGION", "eu-west-1")
	t.Setenv("AWS_ENDPOINT_URL", "http://host")
	check("s3://b/", "eu-west-1", true)
	check("s3://b?region=auto&path-style=false", "auto", false)
}
