package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// Quotas of clients (KIP-546).

var quotaAPIs = []API{
	{Key: kmsg.DescribeClientQuotas, Min: 0, Max: 1, Destination: AnyBroker,
		deniesSilently: true,
		access:         rules(onCluster(opDescribeConfigs)),
		request: newSchema(1,
			structs[kmsg.DescribeClientQuotasRequestComponent](text(QuotaEntity), i8, text(QuotaEntity).optional()),
			i8,
		),
		errorFormat: topLevelError(func(r *kmsg.DescribeClientQuotasResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.AlterClientQuotas, Min: 0, Max: 1, Listener: OnBoth, Destination: Controller,
		access: rules(onCluster(opAlterConfigs)),
		request: newSchema(1,
			structs[kmsg.AlterClientQuotasRequestEntry](
				structs[kmsg.AlterClientQuotasRequestEntryEntity](text(QuotaEntity), text(QuotaEntity).optional()),
				structs[kmsg.AlterClientQuotasRequestEntryOp](text(QuotaEntity), i64, i8),
			),
			i8,
		),
		errorFormat: customError(setAlterQuotasError,
			func(r *kmsg.AlterClientQuotasResponse) int16 { return firstOrZero(r.Entries).ErrorCode }),
	},
}

// setAlterQuotasError sets an error for each entry of the request.
func setAlterQuotasError(req *kmsg.AlterClientQuotasRequest, resp *kmsg.AlterClientQuotasResponse, code int16) {
	resp.Entries = mapItems(req.Entries,
		func(q kmsg.AlterClientQuotasRequestEntry, r *kmsg.AlterClientQuotasResponseEntry) {
			r.ErrorCode = code
			r.Entity = mapItems(q.Entity,
				func(q kmsg.AlterClientQuotasRequestEntryEntity, r *kmsg.AlterClientQuotasResponseEntryEntity) {
					r.Type, r.Name = q.Type, q.Name
				})
		})
}
