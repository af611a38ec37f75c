"""Records the exception that keeps an export from being claimed or taken over, so that the console can name it."""

from uuid import UUID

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


def find_export_problems(jobs: QuerySet[ExportJob], key: str) -> dict[UUID, str]:
    """Return the types of the exceptions that were recorded for `jobs` in their present state.

    Args:
        key: The column of `jobs` whose values are the result's keys. If exports share a value, one stands for all.
    """
    problems = ExportProblem.objects.filter(
        job__in=jobs, status=F("job__status"), attempt_count=F("job__attempt_count")
    )
    path = f"job__{key}"
    return dict(problems.order_by(path, "job_id").distinct(path).values_list(path, "error_type"))
