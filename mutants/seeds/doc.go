// Command seeds runs seeds in the simulator until one fails, and prints that failure as JSON. It prints nothing if all
// pass. It is the part of odradek sim that the command mutants needs, and takes much less time to build.
package main
