module github.com/apexkv/apexkv/clients/go

go 1.27
