package wire

// Anonymous is the principal of a client that is not authenticated.
const Anonymous = "User:ANONYMOUS"
