package common // want package doc: does not say what // want package doc: no package comment
