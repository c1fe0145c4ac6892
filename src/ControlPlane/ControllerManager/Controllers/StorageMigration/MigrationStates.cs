using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.StorageMigration;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StorageMigration;

/// <summary>The conditions of a StorageVersionMigration.</summary>
internal static class MigrationStates
{
    extension(StorageVersionMigration migration)
    {
        /// <summary>Such as <c>secrets</c> or <c>widgets.example.com</c>.</summary>
        public string Resource =>
            new GroupResource(migration.Spec?.Resource?.Group ?? "", migration.Spec?.Resource?.Resource ?? "").ToString();

        public bool IsRunning => migration.Is("Running") && migration.Status?.ResourceVersion is { Length: > 0 };

        public bool HasEnded => migration.Is("Succeeded") || migration.Is("Failed");

        /// <param name="version">Objects that were written after this version need no migration.</param>
        public StorageVersionMigration Begun(string version, DateTimeOffset now) =>
            (migration with { Status = (migration.Status ?? new()) with { ResourceVersion = version } })
                .With("Running", "True", "MigrationRunning", "The migration is running", now);

        public StorageVersionMigration Succeeded(DateTimeOffset now) =>
            migration.Stopped(now).With("Succeeded", "True", "StorageVersionMigrationSucceeded", "Migration completed", now);

        public StorageVersionMigration Failed(string message, DateTimeOffset now) =>
            migration.Stopped(now).With("Failed", "True", "StorageVersionMigrationFailed", message, now);

        private StorageVersionMigration Stopped(DateTimeOffset now) =>
            migration.With("Running", "False", "MigrationCompleted", "Migration completed", now);

        private bool Is(string type) => migration.Status?.Conditions?.Any(c => c.Type == type && c.Status == "True") == true;

        private StorageVersionMigration With(string type, string value, string reason, string message, DateTimeOffset now)
        {
            var status = migration.Status ?? new();
            Condition condition = new() { Type = type, Status = value, Reason = reason, Message = message, LastTransitionTime = new(now) };
            var others = (status.Conditions ?? []).Where(c => c.Type != type);
            return migration with { Status = status with { Conditions = [.. others, condition] } };
        }
    }
}
