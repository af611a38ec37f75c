"""The framework of the console's pages: views, lists, forms, navigation and access checks."""
