"""The ways in which a file reaches a partner: one package for each `TransportKind`, behind the interface in `base`.

`remote` has what the transports with a server share. Only its own pages, in `exports.admin.transports`, import a
transport's package, which defines `TRAITS`. Two of its modules are loaded by name:

- `terms` defines `TERMS`, a subclass of `exports.contracts.connection.ConnectionTerms`.
- `transport` defines `TRANSPORT`, a subclass of `exports.transports.base.Transport`.
"""
