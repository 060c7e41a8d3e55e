package storage // want file name: write map_order
