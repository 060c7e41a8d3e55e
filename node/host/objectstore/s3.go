package objectstore

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/middleware"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go/logging"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"odradek/node/env"
)

// maxPageKeys is the most keys that S3 lists in one response.
const maxPageKeys = 1000

// bucket is a store in S3. Invariant: prefix is empty or ends with a slash.
type bucket struct {
	name, prefix string
	client       *s3.Client
	http         *http.Client
}

func openBucket(name, prefix string, params url.Values) (backend, error) {
	cfg, err := config.LoadDefaultConfig(context.Background(),
		config.WithRegion(params.Get("region")),
		config.WithDefaultRegion("us-east-1"),
		config.WithDefaultsMode(aws.DefaultsModeLegacy), // the mode "auto" would use the network
		config.WithLogger(logging.Nop{}),
	)
	if err != nil { // its text may quote a credentials file
		return nil, errors.New("the AWS configuration is invalid: check AWS_PROFILE, other AWS_ variables and ~/.aws")
	}
	if prefix != "" {
		prefix += "/"
	}
	b := &bucket{name: name, prefix: prefix, http: newHTTPClient(cfg)}
	b.client = s3.NewFromConfig(cfg, func(o *s3.Options) {
		if params.Has("endpoint") {
			o.BaseEndpoint = new(params.Get("endpoint"))
		}
		o.UsePathStyle = o.BaseEndpoint != nil
		if params.Has("path-style") {
			o.UsePathStyle = params.Get("path-style") == "true"
		}
		o.HTTPClient = b.http
		o.Credentials = credentials{cfg.Credentials}
		o.RequestChecksumCalculation = aws.RequestChecksumCalculationWhenRequired
		o.ResponseChecksumValidation = aws.ResponseChecksumValidationWhenRequired
		// Retries are quick, so that the caller gets the cause of a failure rather than a timeout.
		o.Retryer = retry.NewStandard(func(r *retry.StandardOptions) {
			r.MaxBackoff = 200 * time.Millisecond
			r.RateLimiter = ratelimit.None
		})
	})
	if endpoint := b.client.Options().BaseEndpoint; endpoint != nil && !isEndpoint(*endpoint) {
		return nil, errors.New("the endpoint in AWS_ENDPOINT_URL or the AWS profile is invalid: " + endpointFix)
	}
	return b, nil
}

func newHTTPClient(cfg aws.Config) *http.Client {
	base, ok := cfg.HTTPClient.(*awshttp.BuildableClient) // has the certificates of AWS_CA_BUNDLE
	if !ok {
		base = awshttp.NewBuildableClient()
	}
	transport := base.GetTransport()
	transport.MaxIdleConns = maxParallel
	transport.MaxIdleConnsPerHost = maxParallel
	return &http.Client{
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

func (b *bucket) close() { b.http.CloseIdleConnections() }

func (b *bucket) get(ctx context.Context, op *env.Store) (data []byte, etag string, err error) {
	in := &s3.GetObjectInput{Bucket: &b.name, Key: new(b.prefix + op.Key)}
	if op.Len > 0 {
		in.Range = new(fmt.Sprintf("bytes=%d-%d", op.Off, op.Off+int64(op.Len)-1))
	}
	out, err := b.client.GetObject(ctx, in)
	if err != nil {
		return nil, "", err
	}
	if op.Len == 0 {
		etag = aws.ToString(out.ETag)
	}
	data, err = readBody(op, out)
	return data, etag, cmp.Or(err, out.Body.Close())
}

// readBody returns the requested range, also if the response has a larger one or the whole object.
func readBody(op *env.Store, out *s3.GetObjectOutput) ([]byte, error) {
	var first, last, size int64
	switch {
	case out.ContentRange != nil:
		if _, err := fmt.Sscanf(*out.ContentRange, "bytes %d-%d/%d", &first, &last, &size); err != nil {
			return nil, errWrongRange
		}
	case out.ContentLength != nil && !isPartial(out):
		size = *out.ContentLength
	default:
		return nil, errWrongRange
	}
	off, n := rangeOf(op, size)
	if first < 0 || first > off || n < 0 {
		return nil, errWrongRange
	}
	if n > maxBytes {
		return nil, errTooLarge
	}
	if _, err := io.CopyN(io.Discard, out.Body, off-first); err != nil {
		return nil, err
	}
	data := make([]byte, n)
	_, err := io.ReadFull(out.Body, data)
	return data, err
}

func isPartial(out *s3.GetObjectOutput) bool {
	response, ok := middleware.GetRawResponse(out.ResultMetadata).(*smithyhttp.Response)
	return ok && response.StatusCode == http.StatusPartialContent
}

func (b *bucket) put(ctx context.Context, op *env.Store) error {
	in := &s3.PutObjectInput{Bucket: &b.name, Key: new(b.prefix + op.Key), Body: bytes.NewReader(op.Data)}
	if op.ETag == "" {
		in.IfNoneMatch = new("*")
	} else {
		in.IfMatch = &op.ETag
	}
	_, err := b.client.PutObject(ctx, in, s3.WithAPIOptions(v4.SwapComputePayloadSHA256ForUnsignedPayloadMiddleware))
	return err
}

func (b *bucket) delete(ctx context.Context, op *env.Store) error {
	_, err := b.client.DeleteObject(ctx, &s3.DeleteObjectInput{Bucket: &b.name, Key: new(b.prefix + op.Key)})
	return err
}

func (b *bucket) list(ctx context.Context, op *env.Store) (objects []object, err error) {
	dir := b.prefix + op.Key
	in := &s3.ListObjectsV2Input{Bucket: &b.name, Prefix: &dir, MaxKeys: new(int32(min(op.Len, maxPageKeys)))}
	if op.After != "" {
		in.StartAfter = new(dir + op.After)
	}
	pages := s3.NewListObjectsV2Paginator(b.client, in)
	for len(objects) < op.Len && pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, o := range page.Contents {
			// Consoles create keys that end with a slash, to show folders.
			if name := strings.TrimPrefix(aws.ToString(o.Key), dir); isPlainPath(name) && name > op.After {
				objects = append(objects, object{name, aws.ToInt64(o.Size)})
			}
		}
	}
	slices.SortFunc(objects, func(a, b object) int { return strings.Compare(a.name, b.name) }) // SeaweedFS, see doc.go
	return objects[:min(len(objects), op.Len)], nil
}

func (b *bucket) listPrefixes(ctx context.Context, op *env.Store) (names []string, err error) {
	dir := b.prefix + op.Key
	in := &s3.ListObjectsV2Input{Bucket: &b.name, Prefix: &dir, Delimiter: new("/")}
	pages := s3.NewListObjectsV2Paginator(b.client, in)
	for pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, p := range page.CommonPrefixes {
			names = append(names, strings.TrimSuffix(strings.TrimPrefix(aws.ToString(p.Prefix), dir), "/"))
		}
	}
	slices.Sort(names) // S3 sorts with the slash: "a-1/" is before "a/"
	return slices.Compact(names), nil
}
