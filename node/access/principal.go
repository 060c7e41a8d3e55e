package access

import "odradek/node/wire"

// Anonymous is the principal of a client that is not authenticated. A principal is a type and a
// name, for instance "User:alice".
const Anonymous = wire.Anonymous
