"""Development tools: the demo, `make lint`, and the stack of embedded servers with an SFTP partner."""
