"""Runs imports: the queue, the pipeline, the checks that notice a wrong file, and the report."""
