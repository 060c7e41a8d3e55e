package tools

import (
	"cmp"
	"encoding/json"
	"os"
)

// readJSONList returns the objects in one list of a file like {"version":1,"partitions":[...]}, or nil
// if there is no such list. Each object must have the required fields.
func readJSONList[T any](file, list string, required ...string) (items []T, _ error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, failf("Unable to read file %s", file)
	}
	var top map[string]json.RawMessage
	if json.Unmarshal(text, &top) != nil {
		return nil, failf("The input string is not a valid JSON")
	}
	if version := cmp.Or(string(top["version"]), "1"); version != "1" || top[list] == nil {
		return nil, failIf(version != "1", "Not supported version field value %s", version)
	}
	if err := requireFields(top[list], required); err != nil {
		return nil, err
	}
	err = json.Unmarshal(top[list], &items)
	return items, err
}

func requireFields(list json.RawMessage, required []string) error {
	var objects []map[string]any
	err := json.Unmarshal(list, &objects)
	for _, object := range objects {
		for _, field := range required {
			err = cmp.Or(err, failIf(object[field] == nil, "No such field exists: `%s`", field))
		}
	}
	return err
}
