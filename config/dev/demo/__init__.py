"""The demo: every process of a deployment on this machine, made-up data, and exports that show what happens."""
