package config

// The keys that other packages read. Each is named after its property; the tables keys_*.go have its
// default and its meaning. The constructors check the name and the type against the tables when the
// program starts.

// Keys of brokers that are numbers.
var (
	ControllerQuotaWindowNum                  = intKey("controller.quota.window.num")
	ControllerQuotaWindowSizeSeconds          = intKey("controller.quota.window.size.seconds")
	GroupConsumerMaxSize                      = intKey("group.consumer.max.size")
	GroupMaxSize                              = intKey("group.max.size")
	InternalMetadataLogSegmentBytes           = optionalIntKey("internal.metadata.log.segment.bytes")
	LogCleanerDedupeBufferSize                = intKey("log.cleaner.dedupe.buffer.size")
	LogCleanerIOBufferSize                    = intKey("log.cleaner.io.buffer.size")
	LogCleanerThreads                         = intKey("log.cleaner.threads")
	LogScrubBytesPerSecond                    = intKey("log.scrub.bytes.per.second")
	MetadataLogMaxRecordBytesBetweenSnapshots = intKey("metadata.log.max.record.bytes.between.snapshots")
	MetadataLogSegmentBytes                   = intKey("metadata.log.segment.bytes")
	MinInsyncReplicas                         = intKey("min.insync.replicas")
	OdradekInitialVersion                     = intKey("odradek.initial.version")
	OdradekJournalBatchBytes                  = intKey("odradek.journal.batch.bytes")
	OdradekJournalBytes                       = intKey("odradek.journal.bytes")
	OdradekLimitGroupsBytes                   = intKey("odradek.limit.groups.bytes")
	OdradekLimitMetadataBytes                 = intKey("odradek.limit.metadata.bytes")
	OdradekLimitPrincipalPercent              = intKey("odradek.limit.principal.percent")
	OdradekLimitProducersBytes                = intKey("odradek.limit.producers.bytes")
	OdradekLimitTransactionalIDsBytes         = intKey("odradek.limit.transactional.ids.bytes")
	OdradekOpenAtStart                        = intKey("odradek.open.at.start")
	OdradekRemoteCacheBytes                   = intKey("odradek.remote.cache.bytes")
	OdradekReserveBytes                       = intKey("odradek.reserve.bytes")
	OffsetMetadataMaxBytes                    = intKey("offset.metadata.max.bytes")
	OffsetsLoadBufferSize                     = intKey("offsets.load.buffer.size")
	OffsetsTopicCompressionCodec              = intKey("offsets.topic.compression.codec")
	OffsetsTopicNumPartitions                 = intKey("offsets.topic.num.partitions")
	OffsetsTopicReplicationFactor             = intKey("offsets.topic.replication.factor")
	OffsetsTopicSegmentBytes                  = intKey("offsets.topic.segment.bytes")
	QuotaWindowNum                            = intKey("quota.window.num")
	QuotaWindowSizeSeconds                    = intKey("quota.window.size.seconds")
	RemoteLogManagerCopierThreadPoolSize      = intKey("remote.log.manager.copier.thread.pool.size")
	ReplicaFetchMaxBytes                      = intKey("replica.fetch.max.bytes")
	ReplicaFetchMinBytes                      = intKey("replica.fetch.min.bytes")
	ReplicaFetchResponseMaxBytes              = intKey("replica.fetch.response.max.bytes")
	ReplicaFetchWaitMaxMs                     = intKey("replica.fetch.wait.max.ms")
	SASLServerMaxReceiveSize                  = intKey("sasl.server.max.receive.size")
	ShareStateCompressionCodec                = intKey("share.coordinator.state.topic.compression.codec")
	ShareStateLoadBufferSize                  = intKey("share.coordinator.load.buffer.size")
	ShareStateMinISR                          = intKey("share.coordinator.state.topic.min.isr")
	ShareStateNumPartitions                   = intKey("share.coordinator.state.topic.num.partitions")
	ShareStateReplicationFactor               = intKey("share.coordinator.state.topic.replication.factor")
	ShareStateSegmentBytes                    = intKey("share.coordinator.state.topic.segment.bytes")
	ShareStateUpdatesPerSnapshot              = intKey("share.coordinator.snapshot.update.records.per.snapshot")
	TransactionStateLogLoadBufferSize         = intKey("transaction.state.log.load.buffer.size")
	TransactionStateLogMinISR                 = intKey("transaction.state.log.min.isr")
	TransactionStateLogNumPartitions          = intKey("transaction.state.log.num.partitions")
	TransactionStateLogReplicationFactor      = intKey("transaction.state.log.replication.factor")
	TransactionStateLogSegmentBytes           = intKey("transaction.state.log.segment.bytes")
)

// Keys of brokers that are numbers that may be null.
var (
	FollowerReplicationThrottledRate = optionalIntKey("follower.replication.throttled.rate")
	LeaderReplicationThrottledRate   = optionalIntKey("leader.replication.throttled.rate")

	ReplicaAlterLogDirsIOMaxBytesPerSecond = optionalIntKey("replica.alter.log.dirs.io.max.bytes.per.second")

	RemoteLogManagerCopyMaxBytesPerSecond  = optionalIntKey("remote.log.manager.copy.max.bytes.per.second")
	RemoteLogManagerFetchMaxBytesPerSecond = optionalIntKey("remote.log.manager.fetch.max.bytes.per.second")
)

// Keys of brokers that are times.
var (
	AddPartitionsToTxnRetryBackoffMaxMs      = durationKey("add.partitions.to.txn.retry.backoff.max.ms")
	BrokerHeartbeatIntervalMs                = durationKey("broker.heartbeat.interval.ms")
	BrokerSessionTimeoutMs                   = durationKey("broker.session.timeout.ms")
	ConnectionFailedAuthenticationDelayMs    = durationKey("connection.failed.authentication.delay.ms")
	ConnectionsMaxReauthMs                   = durationKey("connections.max.reauth.ms")
	GroupConsumerRegexRefreshIntervalMs      = durationKey("group.consumer.regex.refresh.interval.ms")
	GroupInitialRebalanceDelayMs             = durationKey("group.initial.rebalance.delay.ms")
	GroupMaxSessionTimeoutMs                 = durationKey("group.max.session.timeout.ms")
	GroupMinSessionTimeoutMs                 = durationKey("group.min.session.timeout.ms")
	LeaderImbalanceCheckIntervalSeconds      = durationKey("leader.imbalance.check.interval.seconds")
	LogCleanerBackoffMs                      = durationKey("log.cleaner.backoff.ms")
	LogMaxIdleMs                             = durationKey("log.max.idle.ms")
	LogRetentionCheckIntervalMs              = durationKey("log.retention.check.interval.ms")
	LogScrubIntervalMs                       = durationKey("log.scrub.interval.ms")
	OdradekOffsetsRetentionMs                = durationKey("odradek.offsets.retention.ms")
	OdradekRemoteDeleteDelayMs               = durationKey("odradek.remote.delete.delay.ms")
	OdradekRemoteTimeoutMs                   = durationKey("odradek.remote.timeout.ms")
	OdradekRemoteUploadIntervalMs            = durationKey("odradek.remote.upload.interval.ms")
	OdradekLogDirTimeoutMs                   = durationKey("odradek.log.dir.timeout.ms")
	OdradekStorageMarkMs                     = durationKey("odradek.storage.mark.ms")
	OffsetsCommitTimeoutMs                   = durationKey("offsets.commit.timeout.ms")
	OffsetsRetentionCheckIntervalMs          = durationKey("offsets.retention.check.interval.ms")
	OffsetsRetentionMinutes                  = durationKey("offsets.retention.minutes")
	ProducerIDExpirationCheckIntervalMs      = durationKey("producer.id.expiration.check.interval.ms")
	ProducerIDExpirationMs                   = durationKey("producer.id.expiration.ms")
	RemoteFetchMaxWaitMs                     = durationKey("remote.fetch.max.wait.ms")
	RemoteListOffsetsRequestTimeoutMs        = durationKey("remote.list.offsets.request.timeout.ms")
	RemoteLogManagerTaskIntervalMs           = durationKey("remote.log.manager.task.interval.ms")
	ReplicaFetchBackoffMs                    = durationKey("replica.fetch.backoff.ms")
	ReplicaHighWatermarkCheckpointIntervalMs = durationKey("replica.high.watermark.checkpoint.interval.ms")
	ReplicaLagTimeMaxMs                      = durationKey("replica.lag.time.max.ms")
	SASLOAuthBearerClockSkewSeconds          = durationKey("sasl.oauthbearer.clock.skew.seconds")
	SASLOAuthBearerJWKSEndpointRefreshMs     = durationKey("sasl.oauthbearer.jwks.endpoint.refresh.ms")
	ShareStateColdSnapshotIntervalMs         = durationKey("share.coordinator.cold.partition.snapshot.interval.ms")
	ShareStatePruneIntervalMs                = durationKey("share.coordinator.state.topic.prune.interval.ms")
	ShareStateWriteTimeoutMs                 = durationKey("share.coordinator.write.timeout.ms")
	TransactionMaxTimeoutMs                  = durationKey("transaction.max.timeout.ms")
	TransactionalIDExpirationMs              = durationKey("transactional.id.expiration.ms")
	UncleanLeaderElectionIntervalMs          = durationKey("unclean.leader.election.interval.ms")

	TransactionRemoveExpiredTransactionCleanupIntervalMs = durationKey(
		"transaction.remove.expired.transaction.cleanup.interval.ms")
)

// Keys of brokers that are fractions.
var (
	LogCleanerIOBufferLoadFactor  = floatKey("log.cleaner.io.buffer.load.factor")
	LogCleanerIOMaxBytesPerSecond = floatKey("log.cleaner.io.max.bytes.per.second")
)

// Keys of brokers that are booleans.
var (
	AllowEveryoneIfNoACLFound              = boolKey("allow.everyone.if.no.acl.found")
	AutoLeaderRebalanceEnable              = boolKey("auto.leader.rebalance.enable")
	LogCleanerEnable                       = boolKey("log.cleaner.enable")
	OdradekACLLogAllowed                   = boolKey("odradek.acl.log.allowed")
	OdradekACLReportOnly                   = boolKey("odradek.acl.report.only")
	SASLOAuthBearerAllowUnverifiedAudience = boolKey("sasl.oauthbearer.allow.unverified.audience")
	SASLOAuthBearerAllowUnverifiedIssuer   = boolKey("sasl.oauthbearer.allow.unverified.issuer")
	SSLAllowDNChanges                      = boolKey("ssl.allow.dn.changes")
	SSLAllowSANChanges                     = boolKey("ssl.allow.san.changes")
	TransactionPartitionVerificationEnable = boolKey("transaction.partition.verification.enable")
)

// Keys of brokers that are strings, class names and passwords.
var (
	AuthorizerClassName                          = textKey("authorizer.class.name")
	GroupConsumerMigrationPolicy                 = textKey("group.consumer.migration.policy")
	OdradekHTTPAddress                           = textKey("odradek.http.address")
	OdradekRemoteURL                             = textKey("odradek.remote.url")
	PrincipalBuilderClass                        = textKey("principal.builder.class")
	ReplicaSelectorClass                         = textKey("replica.selector.class")
	SASLClientCallbackHandlerClass               = textKey("sasl.client.callback.handler.class")
	SASLJAASConfig                               = textKey("sasl.jaas.config")
	SASLLoginCallbackHandlerClass                = textKey("sasl.login.callback.handler.class")
	SASLLoginClass                               = textKey("sasl.login.class")
	SASLMechanismControllerProtocol              = textKey("sasl.mechanism.controller.protocol")
	SASLMechanismInterBrokerProtocol             = textKey("sasl.mechanism.inter.broker.protocol")
	SASLOAuthBearerClientCredentialsClientID     = textKey("sasl.oauthbearer.client.credentials.client.id")
	SASLOAuthBearerClientCredentialsClientSecret = textKey("sasl.oauthbearer.client.credentials.client.secret")
	SASLOAuthBearerExpectedIssuer                = textKey("sasl.oauthbearer.expected.issuer")
	SASLOAuthBearerJWKSEndpointURL               = textKey("sasl.oauthbearer.jwks.endpoint.url")
	SASLOAuthBearerJWTRetrieverClass             = textKey("sasl.oauthbearer.jwt.retriever.class")
	SASLOAuthBearerJWTValidatorClass             = textKey("sasl.oauthbearer.jwt.validator.class")
	SASLOAuthBearerScope                         = textKey("sasl.oauthbearer.scope")
	SASLOAuthBearerSubClaimName                  = textKey("sasl.oauthbearer.sub.claim.name")
	SASLOAuthBearerTokenEndpointURL              = textKey("sasl.oauthbearer.token.endpoint.url")
	SASLServerCallbackHandlerClass               = textKey("sasl.server.callback.handler.class")
	SSLClientAuth                                = textKey("ssl.client.auth")
	SSLEndpointIdentificationAlgorithm           = textKey("ssl.endpoint.identification.algorithm")
	SSLEngineFactoryClass                        = textKey("ssl.engine.factory.class")
	SSLKeyPassword                               = textKey("ssl.key.password")
	SSLKeystoreCertificateChain                  = textKey("ssl.keystore.certificate.chain")
	SSLKeystoreKey                               = textKey("ssl.keystore.key")
	SSLKeystoreLocation                          = textKey("ssl.keystore.location")
	SSLKeystorePassword                          = textKey("ssl.keystore.password")
	SSLPrincipalMappingRules                     = textKey("ssl.principal.mapping.rules")
	SSLTruststoreCertificates                    = textKey("ssl.truststore.certificates")
	SSLTruststoreLocation                        = textKey("ssl.truststore.location")
	SSLTruststorePassword                        = textKey("ssl.truststore.password")
	SuperUsers                                   = textKey("super.users")
)

// Keys of brokers that are lists.
var (
	ConfigProviders                    = listKey("config.providers")
	CordonedLogDirs                    = listKey("cordoned.log.dirs")
	GroupCoordinatorRebalanceProtocols = listKey("group.coordinator.rebalance.protocols")
	SASLEnabledMechanisms              = listKey("sasl.enabled.mechanisms")
	SASLOAuthBearerExpectedAudience    = listKey("sasl.oauthbearer.expected.audience")
	SSLCipherSuites                    = listKey("ssl.cipher.suites")
	SSLEnabledProtocols                = listKey("ssl.enabled.protocols")
)

// Keys of brokers and groups for the delivery to share groups.
var (
	DeadLetterAutoCreateTopicsEnable       = boolKey("errors.deadletterqueue.auto.create.topics.enable")
	DeadLetterCopyRecordEnable             = groupBoolKey("errors.deadletterqueue.copy.record.enable")
	DeadLetterTopicName                    = groupTextKey("errors.deadletterqueue.topic.name")
	DeadLetterTopicNamePrefix              = textKey("errors.deadletterqueue.topic.name.prefix")
	GroupShareMaxShareSessions             = intKey("group.share.max.share.sessions")
	OdradekShareOrdering                   = groupTextKey("odradek.share.ordering")
	OdradekSharePartitionMaxWaitingRecords = groupIntKey("odradek.share.partition.max.waiting.records")
	OdradekShareRetryBackoffMaxMs          = groupDurationKey("odradek.share.retry.backoff.max.ms")
	OdradekShareRetryBackoffMs             = groupDurationKey("odradek.share.retry.backoff.ms")
	ShareAutoOffsetReset                   = groupTextKey("share.auto.offset.reset")
	ShareDeliveryCountLimit                = groupIntKey("share.delivery.count.limit")
	ShareIsolationLevel                    = groupTextKey("share.isolation.level")
	SharePartitionMaxRecordLocks           = groupIntKey("share.partition.max.record.locks")
	ShareRecordLockDurationMs              = groupDurationKey("share.record.lock.duration.ms")
	ShareRenewAcknowledgeEnable            = groupBoolKey("share.renew.acknowledge.enable")
)

// Keys for the members of share groups.
var (
	GroupShareInitializeRetryIntervalMs = durationKey("group.share.initialize.retry.interval.ms")
	GroupShareMaxSize                   = intKey("group.share.max.size")
	ShareAssignmentIntervalMs           = groupDurationKey("share.assignment.interval.ms")
	ShareHeartbeatIntervalMs            = groupDurationKey("share.heartbeat.interval.ms")
	ShareSessionTimeoutMs               = groupDurationKey("share.session.timeout.ms")
)

// Keys of groups.
var (
	ConsumerAssignmentIntervalMs = groupDurationKey("consumer.assignment.interval.ms")
	ConsumerHeartbeatIntervalMs  = groupDurationKey("consumer.heartbeat.interval.ms")
	ConsumerSessionTimeoutMs     = groupDurationKey("consumer.session.timeout.ms")
)

// Keys of clients and options of JAAS modules. They are in no table, and only Security reads them.
var (
	SASLMechanism                  = TextKey{"sasl.mechanism"}
	SASLOAuthBearerHeaderURLEncode = BoolKey{"sasl.oauthbearer.header.urlencode"}
	SecurityProtocol               = TextKey{"security.protocol"}
	UnsecuredValidatorClockSkewMs  = DurationKey{"unsecuredValidatorAllowableClockSkewMs"}
)

// ProviderKeys returns the keys of the config provider with this name. Only Security reads them.
func ProviderKeys(name string) (class TextKey, allowedPaths ListKey, allowlistPattern TextKey) {
	prefix := "config.providers." + name
	return TextKey{prefix + ".class"}, ListKey{prefix + ".param.allowed.paths"},
		TextKey{prefix + ".param.allowlist.pattern"}
}
