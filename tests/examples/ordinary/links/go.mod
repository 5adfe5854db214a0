module links

go 1.27
