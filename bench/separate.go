package main

import (
	"context"
	"errors"
	"fmt"
)

// separate is the method for a measurement that needs new brokers. It measures one after the other.
type separate struct {
	nodes      int
	kafkas     []string
	properties map[string]string
	run        func(o *options, ctx context.Context, b *broker, add addFigure) error
}

func (m separate) measure(ctx context.Context, s *session, e *entry) error {
	if err := s.stopShared(); err != nil {
		return err
	}
	for _, name := range s.brokerNames(m.kafkas) {
		if err := m.measureBroker(ctx, s, name, e); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// measureBroker starts the broker with this name, measures it, and stops it.
func (m separate) measureBroker(ctx context.Context, s *session, name string, e *entry) error {
	b, err := s.startBroker(ctx, name, m.nodes, m.properties)
	if err != nil {
		return err
	}
	s.logProgress("%s: %s", e.Name, name)
	return errors.Join(m.run(s.options, ctx, b, e.adder(name)), b.stop())
}
