package config

import _ "pgregory.net/rapid" // want seed: new cases in every run
