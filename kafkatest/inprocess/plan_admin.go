package inprocess

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"odradek/faults"
)

// wildcardTimeout limits a fault for all topics or groups. Other faults may keep it from reaching some of them.
const wildcardTimeout = 5 * time.Second

// isAdministered reports whether the cluster's own client causes faults of a kind.
func isAdministered(kind faults.Kind) bool {
	switch kind {
	case faults.MoveLeader, faults.MoveCoordinator, faults.MoveTxnCoordinator, faults.Rebalance, faults.AddMember,
		faults.AbortTransaction:
		return true
	}
	return false
}

// administer carries out a fault that an administrator could cause.
func (p *player) administer(f faults.Fault, a *attempt) error {
	if f.Name != faults.All {
		isHit, err := p.administerOne(f)
		if isHit {
			a.markHit()
		}
		if err != nil && p.ctx.Err() == nil {
			return fmt.Errorf("%q: %w", f, err)
		}
		return nil
	}
	ctx, cancel := context.WithTimeout(p.ctx, wildcardTimeout)
	defer cancel()
	isHit, err := p.administerAll(ctx, f.Kind)
	if isHit {
		a.markHit()
	}
	if err != nil && p.ctx.Err() == nil {
		p.cfg.Log(fmt.Sprintf("not completed: %v: %v", f, err))
	}
	return nil
}

func (p *player) administerOne(f faults.Fault) (isHit bool, err error) {
	switch f.Kind {
	case faults.Rebalance:
		err = p.Rebalance(p.ctx, f.Name)
		return err == nil, err
	case faults.AddMember:
		err = p.admin.addMember(p.ctx, f.Name)
		return err == nil, err
	case faults.AbortTransaction:
		return p.abortTransactions(p.ctx, f.Name)
	case faults.MoveCoordinator:
		err = p.MoveCoordinator(p.ctx, GroupCoordinator, f.Name)
	case faults.MoveTxnCoordinator:
		err = p.MoveCoordinator(p.ctx, TransactionCoordinator, f.Name)
	default:
		err = p.moveLeadersOf(f.Name)
	}
	return err == nil && p.wasUsed(movedAPIs[f.Kind]...), err
}

// moveLeadersOf moves the leaders of a topic, or that of a partition such as "orders:0".
func (p *player) moveLeadersOf(name string) error {
	topic, number, hasPartition := strings.Cut(name, ":")
	if hasPartition {
		partition, err := strconv.ParseInt(number, 10, 32)
		if err != nil {
			return fmt.Errorf("%q is not the number of a partition", number)
		}
		return p.MoveLeader(p.ctx, topic, int32(partition))
	}
	_, err := p.Leader(p.ctx, topic, 0) // the topic has to exist
	if err != nil {
		return err
	}
	return p.moveLeaders(p.ctx, func(name string, _ partitionState) bool { return name == topic })
}

func (p *player) administerAll(ctx context.Context, kind faults.Kind) (isHit bool, err error) {
	switch kind {
	case faults.Rebalance:
		return p.rebalanceAll(ctx)
	case faults.AddMember:
		return p.admin.addMemberToAll(ctx)
	case faults.AbortTransaction:
		return p.abortTransactions(ctx, faults.All)
	}
	err = p.moveLeaders(ctx, func(topic string, partition partitionState) bool {
		moved := faults.MoveLeader
		switch topic {
		case coordinatorTopics[GroupCoordinator]:
			moved = faults.MoveCoordinator
		case coordinatorTopics[TransactionCoordinator]:
			moved = faults.MoveTxnCoordinator
		}
		return moved == kind && len(partition.replicas) > 1
	})
	return err == nil && p.wasUsed(movedAPIs[kind]...), err
}
