"""The ways in which a file reaches a partner: one package for each `TransportKind`, behind the interface in `base`.

No other code imports such a package. Three of its modules are loaded by name:

- `terms` defines `TERMS`, a subclass of `exports.contracts.connection.ConnectionTerms`.
- `transport` defines `TRANSPORT`, a subclass of `exports.transports.base.Transport`.
- `console` defines `FORM`, a subclass of `exports.admin.partners.forms.ConnectionForm`.
"""
