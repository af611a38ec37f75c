"""What the transports without a server share: the file is stored in the database until someone fetches it."""
