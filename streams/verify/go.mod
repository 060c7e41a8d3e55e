module odradek/streams/verify

go 1.27
