package main

var expectedMutants = []string{"B1"}
