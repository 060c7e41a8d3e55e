package meta

import (
	"fmt"

	"odradek/node/access"
	"odradek/node/env"
)

type (
	// AccessControlEntryRecord creates an ACL (type 18).
	AccessControlEntryRecord struct {
		ID  env.UUID
		ACL access.ACL
	}

	// RemoveAccessControlEntryRecord deletes an ACL (type 19).
	RemoveAccessControlEntryRecord struct{ ID env.UUID }
)

func (*AccessControlEntryRecord) recordType() recordType       { return recordType{18, 0} }
func (*RemoveAccessControlEntryRecord) recordType() recordType { return recordType{19, 0} }

func (r *AccessControlEntryRecord) fields(c *codec) {
	c.uuid(&r.ID)
	c.int8((*int8)(&r.ACL.Type))
	c.string(&r.ACL.Name)
	c.int8((*int8)(&r.ACL.Pattern))
	c.string(&r.ACL.Principal)
	c.string(&r.ACL.Host)
	c.int8((*int8)(&r.ACL.Operation))
	c.int8((*int8)(&r.ACL.Permission))
	c.taggedFields()
}

func (r *RemoveAccessControlEntryRecord) fields(c *codec) {
	c.uuid(&r.ID)
	c.taggedFields()
}

// ChangesACLs reports whether a record creates or deletes an ACL.
func ChangesACLs(r Record) bool {
	switch r.(type) {
	case *AccessControlEntryRecord, *RemoveAccessControlEntryRecord:
		return true
	}
	return false
}

// ACLs returns the ACLs. Image implements access.Metadata.
func (im *Image) ACLs() *access.Set { return im.acls }

// HasTopic reports whether a topic exists.
func (im *Image) HasTopic(name string) bool { return im.byName[name] != nil }

// TopicName returns the name of the topic with an id, or "" if there is none.
func (im *Image) TopicName(id [16]byte) string {
	if t := im.topics[id]; t != nil {
		return t.Name
	}
	return ""
}

func (im *Image) addACL(r *AccessControlEntryRecord) error {
	if !im.acls.Add(r.ID, r.ACL) {
		return fmt.Errorf("%w: ACL %v (%v) exists or is invalid", ErrReplay, r.ID, r.ACL)
	}
	return nil
}

func (im *Image) removeACL(r *RemoveAccessControlEntryRecord) error {
	if !im.acls.Remove(r.ID) {
		return fmt.Errorf("%w: no ACL %v", ErrReplay, r.ID)
	}
	return nil
}

func (im *Image) aclRecords(yield func(Record) bool) bool {
	for _, e := range im.acls.All() {
		if !yield(&AccessControlEntryRecord{e.ID, e.ACL}) {
			return false
		}
	}
	return true
}
