"""Records the exception that keeps an export from being claimed or taken over, so that the console can name it."""

from django.db.models import F, QuerySet

from exports.models import ExportJob, ExportProblem


def record_export_problem(job: ExportJob, error: Exception) -> None:
    problem = {"status": job.status, "attempt_count": job.attempt_count, "error_type": type(error).__name__}
    ExportProblem.objects.bulk_create(
        [ExportProblem(job_id=job.id, **problem)],
        update_conflicts=True,
        unique_fields=["job"],
        update_fields=list(problem),
    )


def find_export_problems(jobs: QuerySet[ExportJob]) -> QuerySet[ExportProblem]:
    """Return the problems that were recorded for `jobs` in their present state."""
    return ExportProblem.objects.filter(job__in=jobs, status=F("job__status"), attempt_count=F("job__attempt_count"))
