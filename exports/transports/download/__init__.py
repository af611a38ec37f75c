"""The transport for partners without a server: the user who started an export downloads its file and passes it on."""
