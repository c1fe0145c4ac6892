using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary><c>mk store backups</c> and <c>mk store drill</c>: the scheduled backups, and the proof that they can be restored.</summary>
internal static class BackupCommands
{
    private static readonly Need TakesBackups = new(ClusterFeatures.Backups,
        "its store takes no backups; use `mk store snapshot save`, or copy the state folder after `mk down`");

    public static Command List(TimeProvider time)
    {
        var (state, folder, options) = (StateOption.Create(), FolderOption(), new BackupOptions());
        var command = new Command("backups", "List the backups, and whether they have been tested and uploaded")
        {
            state, folder, OnDemandBackup.Build(time),
        };
        command.Requires(TakesBackups);
        foreach (var option in options.Bucket) command.Options.Add(option);
        command.SetAction(async (arguments, cancellation) =>
        {
            var (paths, given) = (ClusterPaths.From(arguments.GetValue(state)), arguments.GetValue(folder));
            var own = given is null ? ClusterSpec.Load(paths) : null;
            var bucket = own is null ? null : arguments.Kinds.Of(own).Store().BucketOf(own);
            if (options.Url(arguments, bucket) is not { } url)
                return await StoreProgram.RunAsync(["backups", FolderFlag(given, paths)], cancellation);
            string[] local = given is not null || Directory.Exists(paths.Backups) ? [FolderFlag(given, paths)] : [];
            return await StoreProgram.PrintAsync(
                await options.Access(arguments, paths).RunAsync(["backups", .. local, $"--backup-s3-url={url}"], cancellation));
        });
        return command;
    }

    public static Command Drill()
    {
        var (state, folder) = (StateOption.Create(), FolderOption());
        var backup = new Argument<string?>("BACKUP")
        {
            Description = "name that `mk store backups` lists (default the newest)",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("drill", "Test a backup by restoring it into a temporary store") { backup, state, folder };
        command.Requires(TakesBackups);
        command.SetAction((arguments, cancellation) =>
        {
            string[] named = arguments.GetValue(backup) is { } name ? [$"--backup={name}"] : [];
            var place = FolderFlag(arguments.GetValue(folder), ClusterPaths.From(arguments.GetValue(state)));
            return StoreProgram.RunAsync(["drill", place, .. named], cancellation);
        });
        return command;
    }

    private static Option<string?> FolderOption() =>
        new("--backup-dir") { Description = "folder of the backups (default that of the local cluster)", HelpName = "DIR" };

    private static string FolderFlag(string? given, ClusterPaths paths)
    {
        if (given is null) MachineStore.RequireMember(ClusterSpec.Load(paths));
        return $"--backup-dir={Path.GetFullPath(given ?? paths.Backups)}";
    }
}
