package objectstore

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"odradek/node/env"
)

var errWrongRange = errors.New("the Content-Range or Content-Length of the response is missing or wrong")

// codePattern matches error codes such as SlowDown, but not keys or tokens.
var codePattern = regexp.MustCompile(`^([A-Z]{1,4}[a-z]{1,15}){1,7}$`)

// translate passes on only the status and the code of a response, because its body may echo keys and tokens.
func (b *bucket) translate(op *env.Store, err error) error {
	if err == nil {
		return nil
	}
	if e, ok := errors.AsType[credentialsError](err); ok {
		return e.error
	}
	status, code := statusAndCode(err)
	summary := strings.TrimSpace(fmt.Sprintf("HTTP %d %s", status, code))
	switch {
	case status < http.StatusMultipleChoices:
		return transferError(err)
	case status == http.StatusNotImplemented:
		return fmt.Errorf("%w (%s): use a server that supports conditional writes", env.ErrStoreSetup, summary)
	case status >= http.StatusInternalServerError:
		return fmt.Errorf("the server failed (%s)", summary)
	case status == http.StatusPreconditionFailed, code == "NoSuchKey" && op.Kind == env.PutObject && op.ETag != "":
		return env.ErrCondition
	case code == "NoSuchKey" && op.Kind == env.GetObject:
		return env.ErrNoObject
	case code == "NoSuchKey" && op.Kind == env.DeleteObject,
		status == http.StatusRequestedRangeNotSatisfiable && op.Kind == env.GetObject:
		return nil
	case code == "NoSuchBucket", code == "InvalidBucketName":
		return fmt.Errorf("%w: the bucket does not exist: create it, or correct the URL", env.ErrStoreSetup)
	case status == http.StatusMovedPermanently, code == "AuthorizationHeaderMalformed", code == "InvalidRegion",
		code == "IllegalLocationConstraintException":
		return fmt.Errorf("%w (%s): the bucket is not in region %s: set ?region= in the URL, and check the endpoint",
			env.ErrStoreSetup, summary, b.client.Options().Region)
	case code == "RequestTimeTooSkewed":
		return errors.New("the clocks of this node and the store differ too much: synchronize them")
	case code == "InvalidAccessKeyId", code == "SignatureDoesNotMatch", code == "InvalidToken", code == "ExpiredToken":
		return fmt.Errorf("%w (%s): the credentials are invalid: %s", env.ErrStoreDenied, summary, credentialsFix)
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return fmt.Errorf("%w (%s): use credentials with s3:GetObject, s3:PutObject, s3:DeleteObject and s3:ListBucket",
			env.ErrStoreDenied, summary)
	}
	return fmt.Errorf("the server rejected the request (%s)", summary)
}

// statusAndCode returns the HTTP status and the S3 error code in an error of the SDK, or zero values.
func statusAndCode(err error) (status int, code string) {
	if e, ok := errors.AsType[*smithyhttp.ResponseError](err); ok {
		status = e.HTTPStatusCode()
	}
	if e, ok := errors.AsType[smithy.APIError](err); ok && codePattern.MatchString(e.ErrorCode()) {
		code = e.ErrorCode()
	}
	return status, code
}

// transferError returns the cause of a missing or unusable response, if its text is known to be free of secrets.
func transferError(err error) error {
	if e, ok := errors.AsType[*net.OpError](err); ok {
		return e
	}
	if e, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fmt.Errorf("%w: check the endpoint, or set AWS_CA_BUNDLE", e)
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.New("the connection was closed before the end of the response")
	}
	known := []error{errTooLarge, errWrongRange, context.Canceled, context.DeadlineExceeded, http.ErrSchemeMismatch}
	for _, cause := range known {
		if errors.Is(err, cause) {
			return cause
		}
	}
	return errors.New("no valid S3 response: check the endpoint and the network")
}

// credentials translates the errors of a provider, so that they are not taken for responses of S3.
type credentials struct{ provider aws.CredentialsProvider }

// credentialsError contains an error that is already translated.
type credentialsError struct{ error }

// Retrieve reports ErrStoreDenied only if the failure is certain to last. The default chain ends with the metadata
// service of EC2: if that does not respond, missing credentials cannot be distinguished from a network failure.
func (c credentials) Retrieve(ctx context.Context) (aws.Credentials, error) {
	value, err := c.provider.Retrieve(ctx)
	if err == nil {
		return value, nil
	}
	status, _ := statusAndCode(err)
	isDisabled := strings.Contains(err.Error(), "AWS_EC2_METADATA_DISABLED") // the SDK has no type for it
	if isDisabled || status == http.StatusForbidden || status == http.StatusNotFound {
		return value, credentialsError{fmt.Errorf("%w: no credentials: %s", env.ErrStoreDenied, credentialsFix)}
	}
	return value, credentialsError{errors.New("no credentials, or their provider failed: " + credentialsFix)}
}
