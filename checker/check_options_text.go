package checker

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// OptionsAnnotation is the kind of an annotation whose text says with which Options to check a history, in
// the form of Options.String. With it, a history in a file is checked again as it was the first
// time.
const OptionsAnnotation AnnotationKind = "given"

// boolOptions returns the options that are on or off, with their names in Options.String.
func (o *Options) boolOptions() []boolOption {
	return []boolOption{
		{"retention", &o.Retention}, {"acks-one-may-be-lost", &o.AcksOneMayBeLost}, {"end-may-lag", &o.EndMayLag},
		{"leader-may-be-deposed", &o.LeaderMayBeDeposed}, {"coordinator-may-be-deposed", &o.CoordinatorMayBeDeposed},
		{"heartbeats-may-be-blind", &o.HeartbeatsMayBeBlind},
		{"offsets-expire", &o.OffsetsExpire}, {"groups-may-skip", &o.GroupsMaySkip},
		{"corrupt-allowed", &o.CorruptAllowed},
	}
}

type boolOption struct {
	name  string // as Options.String writes it
	value *bool
}

// String returns the options in the form that ParseOptions reads:
//
//	retention end-may-lag metadata-lag=5000000 max-maybe=0.25 allow=G0,G2
//
// It leaves out KeepPerName, WindowSize and WindowSeconds, which say nothing about the history,
// and HasGaps and HasTxnMarkers, which are functions.
func (o Options) String() string {
	var words []string
	for _, s := range o.boolOptions() {
		if *s.value {
			words = append(words, s.name)
		}
	}
	if o.MetadataLag != 0 {
		words = append(words, fmt.Sprintf("metadata-lag=%d", o.MetadataLag))
	}
	if o.RetentionMs != 0 {
		words = append(words, fmt.Sprintf("retention-ms=%d wall-clock=%d", o.RetentionMs, o.WallClock))
	}
	if o.RetentionBytes != 0 {
		words = append(words, fmt.Sprintf("retention-bytes=%d", o.RetentionBytes))
	}
	if o.MaxIndeterminateShare != 0 {
		words = append(words, "max-maybe="+strconv.FormatFloat(o.MaxIndeterminateShare, 'g', -1, 64))
	}
	if len(o.Allow) > 0 {
		words = append(words, "allow="+strings.Join(o.Allow, ","))
	}
	for _, g := range o.ShareGroups {
		text, _ := json.Marshal(g) // it has only strings, numbers and booleans
		words = append(words, "share-group="+strings.ReplaceAll(string(text), " ", `\u0020`))
	}
	return strings.Join(words, " ")
}

// ParseOptions reads the form of Options.String and adds the options to o. In addition, gaps=a,b
// and markers=a,b name the topics of HasGaps and HasTxnMarkers; * stands for all topics.
func ParseOptions(text string, o Options) (Options, error) {
	for _, word := range strings.Fields(text) {
		name, value, has := strings.Cut(word, "=")
		var err error
		switch {
		case !has:
			err = o.enable(name)
		case name == "metadata-lag":
			o.MetadataLag, err = strconv.ParseInt(value, 10, 64)
		case name == "retention-ms":
			o.RetentionMs, err = strconv.ParseInt(value, 10, 64)
		case name == "retention-bytes":
			o.RetentionBytes, err = strconv.ParseInt(value, 10, 64)
		case name == "wall-clock":
			o.WallClock, err = strconv.ParseInt(value, 10, 64)
		case name == "max-maybe":
			o.MaxIndeterminateShare, err = strconv.ParseFloat(value, 64)
		case name == "gaps":
			o.HasGaps = topicSet(value)
		case name == "markers":
			o.HasTxnMarkers = topicSet(value)
		case name == "share-group":
			err = o.addShareGroup(value)
		case name == "allow":
			o.Allow, err = parseAnomalyNames(value)
		default:
			err = errUnknownOption
		}
		if err != nil {
			return o, fmt.Errorf("option %q: %w", word, err)
		}
	}
	return o, nil
}

// addShareGroup adds a ShareGroup in JSON, or replaces the one with its name.
func (o *Options) addShareGroup(text string) error {
	var g ShareGroup
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&g); err != nil {
		return err
	}
	others := slices.DeleteFunc(slices.Clone(o.ShareGroups), func(old ShareGroup) bool { return old.Name == g.Name })
	o.ShareGroups = append(others, g)
	return nil
}

var errUnknownOption = errors.New("unknown name")

func (o *Options) enable(name string) error {
	for _, s := range o.boolOptions() {
		if s.name == name {
			*s.value = true
			return nil
		}
	}
	return errUnknownOption
}

// topicSet returns a function that reports whether a topic is in a list.
func topicSet(list string) func(string) bool {
	topics := strings.Split(list, ",")
	return func(topic string) bool { return list == "*" || slices.Contains(topics, topic) }
}

// parseAnomalyNames reads a list of anomalies; "none" is the empty list.
func parseAnomalyNames(list string) ([]string, error) {
	if list == "none" {
		return nil, nil
	}
	names := strings.Split(list, ",")
	for _, name := range names {
		name, _, _ = strings.Cut(name, "@")
		if ExplainAnomaly(name) == "" {
			return nil, fmt.Errorf("unknown anomaly %q", name)
		}
	}
	return names, nil
}

// AnnotatedOptions adds the options in the history's own OptionsAnnotation to o.
func (h *History) AnnotatedOptions(o Options) (Options, error) {
	for _, m := range h.annotations {
		if m.Kind != OptionsAnnotation {
			continue
		}
		var err error
		o, err = ParseOptions(m.Text, o)
		if err != nil {
			return o, fmt.Errorf("the annotation %q: %w", OptionsAnnotation, err)
		}
	}
	return o, nil
}
