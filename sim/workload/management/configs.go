package management

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// configKind is a type of resource with the configs that the administrator changes. None affects other clients.
type configKind struct {
	resource kmsg.ConfigResourceType
	source   kmsg.ConfigSource // of its own configs
	keys     []configKey       // the first one cannot have the value "soon"
	invalid  *kerr.Error       // for that value
}

type configKey struct {
	name   string
	values []string // of a list: its items
	isList bool
}

// Values of configs that have a meaning for the checks.
const (
	smallMessageLimit = "150"
	inheritedConfig   = "message.timestamp.before.max.ms" // of topics; that of brokers begins with "log."
	inheritedDefault  = "9223372036854775807"
)

var brokerConfigKeys = []configKey{
	{"max.connections", []string{"2000000001", "2000000002", "2000000003"}, false},
	{"log." + inheritedConfig, []string{"4000000000000000001", "4000000000000000002", "4000000000000000003"}, false},
}

var (
	topicConfigs = &configKind{kmsg.ConfigResourceTypeTopic, kmsg.ConfigSourceDynamicTopicConfig, []configKey{
		{"max.message.bytes", []string{smallMessageLimit, smallMessageLimit, "5000"}, false},
		{inheritedConfig, []string{"3000000000000000001", "3000000000000000002"}, false},
		{"follower.replication.throttled.replicas", []string{"7:7", "8:8", "9:9"}, true},
	}, kerr.InvalidConfig}
	groupConfigs = &configKind{kmsg.ConfigResourceTypeGroupConfig, kmsg.ConfigSourceGroupConfig, []configKey{
		{"share.isolation.level", []string{"read_committed", "read_uncommitted"}, false},
		{"share.auto.offset.reset", []string{"earliest", "latest"}, false},
	}, kerr.InvalidConfig}
	metricsConfigs = &configKind{kmsg.ConfigResourceTypeClientMetrics, kmsg.ConfigSourceClientMetricsConfig,
		[]configKey{
			{"interval.ms", []string{"1000", "2000"}, false},
			{"metrics", []string{"a.", "b.", "c."}, true},
		}, kerr.InvalidConfig}
	brokerConfigs = &configKind{
		kmsg.ConfigResourceTypeBroker, kmsg.ConfigSourceDynamicBrokerConfig, brokerConfigKeys, kerr.InvalidRequest,
	}
	clusterConfigs = &configKind{
		kmsg.ConfigResourceTypeBroker, kmsg.ConfigSourceDynamicDefaultBrokerConfig,
		brokerConfigKeys, kerr.InvalidRequest,
	}
)

// configChange is the change of one resource.
type configChange struct {
	*objectChange
	kind *configKind
	ops  []kafka.ConfigOp
}

// changeConfigs changes resources of up to three kinds with one request. Only IncrementalAlterConfigs is used for
// brokers, which have configs of others.
func (m *management) changeConfigs(s *client.Session) {
	if m.OneIn(10) {
		m.changeLogger(s)
		return
	}
	all := []*configChange{
		{objectChange: newChange(m.randomTopic()), kind: topicConfigs},
		{objectChange: newChange(m.object("managed-group-", groupConfigs.describe)), kind: groupConfigs},
		{objectChange: newChange(m.object("managed-metrics-", metricsConfigs.describe)), kind: metricsConfigs},
	}
	replacesAll := m.OneIn(4)
	if !replacesAll {
		broker := world.OneOf(m.World.Rand, s.Conn.Node.Index(), s.Conn.Node.Index(), m.RandomNode())
		all = append(all,
			&configChange{objectChange: newChange(m.sharedObject("", clusterConfigs.describe)), kind: clusterConfigs},
			&configChange{objectChange: newChange(m.brokerObject(broker)), kind: brokerConfigs})
	}
	all = slices.DeleteFunc(all, func(c *configChange) bool { return c.kind != topicConfigs && m.OneIn(2) })
	m.World.Rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for _, c := range all {
		m.drawConfigOps(c, replacesAll)
		switch {
		case c.kind == topicConfigs && len(c.want) == 0:
			c.code = cmp.Or(c.code, kerr.UnknownTopicOrPartition.Code)
		case c.kind == brokerConfigs && c.name != strconv.Itoa(s.Conn.Node.Index()+1):
			c.code = kerr.InvalidRequest.Code
		case c.kind == brokerConfigs && m.mayUnregisterBrokers():
			c.tolerated = []int16{kerr.InvalidRequest.Code}
		}
	}
	changes := kafka.MapEach(all, func(c *configChange) *objectChange { return c.objectChange })
	m.apply(s, m.configRequest(all, replacesAll), changes)
}

// mayUnregisterBrokers reports whether a workload of the run ends registrations. Such a broker has no configs.
func (m *management) mayUnregisterBrokers() bool {
	return (m.Params.Management.Nodes && !m.HasStableLeaders()) || m.Params.Scaling.Broker > 0
}

func (m *management) brokerObject(index int) *managed {
	return m.sharedObject(strconv.Itoa(index+1), brokerConfigs.describe)
}

// drawConfigOps draws an operation for some keys. At times the last one is invalid, and then none may take effect.
func (m *management) drawConfigOps(c *configChange, replacesAll bool) {
	for _, key := range slices.Backward(c.kind.keys) {
		value, old := world.OneOf(m.World.Rand, key.values...), c.next[key.name]
		op := kafka.ConfigOp{Name: key.name, Value: &value}
		items := slices.DeleteFunc(strings.Split(old, ","), func(item string) bool { return item == "" })
		switch n := m.World.Rand.IntN(6); {
		case n < 3 && replacesAll:
			delete(c.next, key.name)
			continue
		case n < 2:
			continue
		case n == 2:
			op.Op, op.Value = kmsg.IncrementalAlterConfigOpDelete, nil
			delete(c.next, key.name)
		case replacesAll || !key.isList:
			c.next[key.name] = value
		case n == 3 && len(items) > 1:
			op.Op = kmsg.IncrementalAlterConfigOpSubtract
			items = slices.DeleteFunc(items, func(item string) bool { return item == value })
			c.next[key.name] = strings.Join(items, ",")
		default:
			op.Op = kmsg.IncrementalAlterConfigOpAppend
			if !slices.Contains(items, value) {
				c.next[key.name] = strings.Join(append(items, value), ",")
			}
		}
		c.ops = append(c.ops, op)
	}
	if !m.OneIn(6) {
		return
	}
	wrong := kafka.ConfigOp{Name: c.kind.keys[0].name, Value: new("soon")}
	c.code = c.kind.invalid.Code
	if slices.ContainsFunc(c.ops, func(o kafka.ConfigOp) bool { return o.Name == wrong.Name }) {
		c.code = kerr.InvalidRequest.Code // it is named twice
	}
	c.ops = append(c.ops, wrong)
}

func (m *management) configRequest(changes []*configChange, replacesAll bool) kmsg.Request {
	incremental := &kmsg.IncrementalAlterConfigsRequest{ValidateOnly: m.OneIn(5)}
	whole := &kmsg.AlterConfigsRequest{ValidateOnly: incremental.ValidateOnly}
	for _, c := range changes {
		incremental.Resources = append(incremental.Resources, kmsg.IncrementalAlterConfigsRequestResource{
			ResourceType: c.kind.resource, ResourceName: c.name, Configs: c.ops,
		})
		r := kmsg.AlterConfigsRequestResource{ResourceType: c.kind.resource, ResourceName: c.name}
		for _, op := range c.ops {
			r.Configs = append(r.Configs, kmsg.AlterConfigsRequestResourceConfig{Name: op.Name, Value: op.Value})
		}
		whole.Resources = append(whole.Resources, r)
	}
	req := kmsg.Request(incremental)
	if replacesAll {
		req = whole
	}
	req.SetVersion(m.RandomVersion(req, 0))
	return req
}

// describe requests the configs that are set for a resource. A broker describes only itself.
func (k *configKind) describe(s *client.Session, o *managed) properties {
	if k == brokerConfigs && o.name != strconv.Itoa(s.Conn.Node.Index()+1) {
		return nil
	}
	names := kafka.MapEach(k.keys, func(key configKey) string { return key.name })
	req := &kmsg.DescribeConfigsRequest{IncludeSynonyms: s.World.Rand.IntN(2) == 0}
	req.Resources = []kmsg.DescribeConfigsRequestResource{
		{ResourceType: k.resource, ResourceName: o.name, ConfigNames: names},
	}
	req.Version = s.RandomVersion(req, 0)
	resp := s.Call(req)
	got := properties{}
	for _, c := range resp.(*kmsg.DescribeConfigsResponse).Resources[0].Configs {
		switch {
		case c.Source == k.source && c.Value != nil:
			got[c.Name] = *c.Value
		case c.Name == inheritedConfig:
			o.manager.checkInherited(s, o, *c.Value)
		}
	}
	return got
}

// checkInherited checks the value of a topic that has none of its own: that of the broker comes before the default of
// the cluster.
func (m *management) checkInherited(s *client.Session, topic *managed, got string) {
	want := inheritedDefault
	for _, name := range []string{"", strconv.Itoa(s.Conn.Node.Index() + 1)} {
		o := m.current[name]
		if o != nil && o.isUncertain {
			return
		}
		if o != nil {
			want = cmp.Or(o.want["log."+inheritedConfig], want)
		}
	}
	if got != want {
		m.ReportError("admin-state: on node %d %s inherits %s instead of %s",
			s.Conn.Node.Index(), topic.name, got, want)
	}
}

// changeLogger changes the level of the logger of the authorizer, which only the session's process has.
func (m *management) changeLogger(s *client.Session) {
	id, logger := strconv.Itoa(s.Conn.Node.Index()+1), env.LoggerNames[env.AuthorizerLogger]
	level := world.OneOf(m.World.Rand, "INFO", "WARN", "ERROR", "LOUD")
	change := &kmsg.IncrementalAlterConfigsRequest{ValidateOnly: m.OneIn(4)}
	change.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeBrokerLogger, ResourceName: id,
		Configs: []kafka.ConfigOp{{Name: logger, Value: &level}},
	}}
	describe := func() string {
		resp := s.Call(&kmsg.DescribeConfigsRequest{Version: 4, Resources: []kmsg.DescribeConfigsRequestResource{
			{ResourceType: kmsg.ConfigResourceTypeBrokerLogger, ResourceName: id, ConfigNames: []string{logger}},
		}})
		return *resp.(*kmsg.DescribeConfigsResponse).Resources[0].Configs[0].Value
	}
	before := describe()
	wasCertain := !m.hasUncertainLogger
	m.hasUncertainLogger = true
	s.Call(change)
	m.hasUncertainLogger = !wasCertain
	after := describe()
	if change.ValidateOnly || level == "LOUD" {
		level = before
	}
	if wasCertain && after != level {
		m.ReportError("admin-state: %s has the level %s after %s", logger, after, kafka.AsJSON(change))
	}
}
