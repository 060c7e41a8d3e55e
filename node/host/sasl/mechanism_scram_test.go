package sasl

import "testing"

// The exchange is that of RFC 7677, section 3. The first four proofs are right for their messages.
func TestTheProofMustCoverTheNonceAndTheHeader(t *testing.T) {
	const own = "rOprNGfwEbeRWgbNEkqO"
	const nonce = own + "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0"
	c, err := ParseCredential(`SCRAM-SHA-256=[name=user,password=pencil,salt="W22ZaJ0SNY7soEsUEjb6gQ=="]`)
	if err != nil {
		t.Fatal(err)
	}
	e := scramExchange{
		mechanism:   c.Mechanism,
		credential:  c,
		clientFirst: "n,,n=user,r=" + own,
		serverFirst: "r=" + nonce + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096",
	}
	for message, want := range map[string]bool{
		"c=biws,r=" + nonce + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=":       true,
		"c=biws,r=" + own + nonce + ",p=1Y75+q7XaCGJj/r6vyQWwoNxSzV5ksS8xhp5Lqyriec=": true, // librdkafka before 2.6.1
		"c=biws,r=" + own + ",p=O9uzSubb+3i48FupGqpwHCRwCzqSP7Ka+/+aEQLF0vQ=":         false,
		"c=eSws,r=" + nonce + ",p=FoqiHTtQEDE8lz1CdaEe3tK4mS+iMDTl77SPyDS53DY=":       false,
		"c=biws,r=" + nonce + ",p=fbVBRLdULxOlSvH9pzhxX6N0BWXSFieoCKzma5YbbTo=":       false,
		"c=biws,r=" + nonce + ",p=": false,
	} {
		if _, ok := e.checkProof(message); ok != want {
			t.Errorf("%s: accepted: %v", message, ok)
		}
	}
}
