package replicas

import "testing"

func TestAPanicOfTheValidationIsAnErrorOfTheRequest(t *testing.T) {
	var result AppendResult
	result.SetError(new(appendWait).validate(nil, nil)) // it has no request
	if !result.HasPanicked || result.Code == 0 {
		t.Errorf("%+v", result)
	}
}
