using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Operations.Recovery;


namespace MiniKube.ControlPlane.Store.Operations;

/// <summary>The program's commands besides running a member. They work on files and return an exit code.</summary>
internal static class OfflineCommands
{
    /// <summary>Null if the arguments are not such a command, so that a member should be run.</summary>
    public static Task<int>? Find(string[] args) => args switch
    {
        ["snapshot", "restore", var file, .. var rest] => GuardAsync(() => SnapshotRestore.RunAsync(file, rest)),
        ["snapshot", "save", var file, .. var rest] => GuardAsync(() => RecoverCommands.SaveAsync(file, rest)),
        ["snapshot", "status", var file, .. var rest] => GuardAsync(() => SnapshotStatus.RunAsync(file, rest)),
        ["backups", .. var rest] => GuardAsync(() => BackupCommands.ListAsync(rest, TimeProvider.System)),
        ["drill", .. var rest] => GuardAsync(() => BackupCommands.DrillAsync(rest, TimeProvider.System)),
        ["upload", .. var rest] => GuardAsync(() => BucketCommands.UploadAsync(rest, TimeProvider.System)),
        ["fetch", var source, .. var rest] => GuardAsync(() => BucketCommands.FetchAsync(source, rest, TimeProvider.System)),
        ["check-bucket", .. var rest] => GuardAsync(() => BucketCommands.CheckAsync(rest)),
        ["other-clusters", .. var rest] => GuardAsync(() => OtherClusters.RunAsync(rest, TimeProvider.System)),
        ["inspect", .. var rest] => GuardAsync(() => RecoverCommands.InspectAsync(rest)),
        ["recover", .. var rest] => GuardAsync(() => RecoverCommands.RecoverAsync(rest)),
        _ => null,
    };

    private static async Task<int> GuardAsync(Func<Task<int>> command)
    {
        try
        {
            return await command();
        }
        catch (Exception e) when (e is IOException or InvalidDataException or InvalidOperationException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"Error: {e.Message}");
            return 1;
        }
    }
}
