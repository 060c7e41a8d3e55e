package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
)

// separateMeasurement is a measurement that needs brokers with properties of its own.
type separateMeasurement struct {
	name       string
	nodes      int
	properties map[string]string
	run        func(o *options, ctx context.Context, b *broker, add addFigure) error
}

// addFigure adds a value to a row of the report.
type addFigure func(detail, figure string, lowerIsBetter bool, value float64)

// measureSeparately runs the separate measurements, on one broker after the other.
func (o *options) measureSeparately(ctx context.Context, dir string, r *report) error {
	var all []separateMeasurement
	if o.dirtyRecords > 0 {
		all = append(all, compactionPlan...)
	}
	if o.queueRecords > 0 {
		all = append(all, queues)
	}
	if o.segments > fewSegments {
		all = append(all, manySegments)
	}
	for _, m := range all {
		if o.address != "" || !o.selects(m.name) {
			continue
		}
		r.Brokers = append([]string{"odradek"}, o.peers()...)
		for at, name := range r.Brokers {
			o.logProgress("%s: %s", m.name, name)
			if err := m.runOn(ctx, *o, name, dir, r.figureAdder(m.name, at)); err != nil {
				return fmt.Errorf("%s: %s: %w", name, m.name, err)
			}
		}
	}
	if o.address == "" && o.selects(worstTenantName) {
		r.Brokers = append([]string{"odradek"}, o.peers()...)
		if err := o.measureWorstTenant(dir, r.figureAdder(worstTenantName, 0)); err != nil {
			return err
		}
	}
	if o.address != "" || o.tieredMB == 0 || !o.selects(tieredName) {
		return nil
	}
	r.Brokers = append([]string{"odradek"}, o.peers()...)
	return o.measureTiered(ctx, dir, r)
}

// figureAdder returns the function that adds the figures of a measurement for the broker with the index at.
func (r *report) figureAdder(name string, at int) addFigure {
	return func(detail, figure string, lowerIsBetter bool, value float64) {
		x := r.findOrAddRow(name+": "+detail, figure, lowerIsBetter)
		x.Values[at] = append(x.Values[at], value)
	}
}

// runOn starts the broker with this name, measures it, and stops it.
func (m separateMeasurement) runOn(ctx context.Context, o options, name, dir string, add addFigure) (err error) {
	o.common = map[string]string{"log.cleaner.backoff.ms": "100"}
	maps.Copy(o.common, m.properties)
	var b *broker
	if name == "odradek" {
		b, err = o.startOdradek(ctx, dir, m.nodes)
	} else {
		b, err = o.startPeer(ctx, name, dir, m.nodes)
	}
	if err != nil {
		return err
	}
	return errors.Join(m.run(&o, ctx, b, add), b.stop(), os.RemoveAll(dir))
}

func (r *report) findOrAddRow(name, figure string, lowerIsBetter bool) *row {
	i := slices.IndexFunc(r.Rows, func(x *row) bool { return x.Measurement == name && x.Figure == figure })
	if i < 0 {
		i, r.Rows = len(r.Rows), append(r.Rows, &row{name, figure, lowerIsBetter, make([][]float64, len(r.Brokers))})
	}
	return r.Rows[i]
}
