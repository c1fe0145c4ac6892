using System.CommandLine;
using System.Globalization;
using Grpc.Core;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary><c>mk store backups create</c>: does now what the store does on its schedule. Retention ignores the backup, because its name
/// is not that of a scheduled one.</summary>
internal static class OnDemandBackup
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static Command Build(TimeProvider time)
    {
        var (state, options) = (StateOption.Create(), new BackupOptions());
        var command = new Command("create", "Take a backup now, test it, and upload it if there is a bucket") { state };
        foreach (var option in options.Bucket) command.Options.Add(option);
        command.SetAction(async (arguments, cancellation) =>
        {
            var paths = ClusterPaths.From(arguments.GetValue(state));
            var target = await StoreTarget.LocalAsync(arguments.Kinds, paths, null, cancellation);
            var spec = ClusterSpec.Load(paths)!;
            var url = options.Url(arguments, arguments.Kinds.Of(spec).Store().BucketOf(spec));
            var access = url is null ? null : options.Access(arguments, paths);
            var name = await SaveAsync(target, arguments.Kinds.Of(spec).Store(), time.GetUtcNow(), cancellation);
            string[] backup = [$"--backup-dir={paths.Backups}", $"--backup={name}"];
            var drill = await StoreProgram.CallAsync(["drill", .. backup], cancellation);
            if (drill.ExitCode != 0) return await StoreProgram.PrintAsync(drill);
            await Console.Out.WriteLineAsync($"saved and proven: {Path.Combine(paths.Backups, name)}", CancellationToken.None);
            return access is null ? 0
                : await StoreProgram.PrintAsync(await access.RunAsync(["upload", .. backup, $"--backup-s3-url={url}"], cancellation));
        });
        return command;
    }

    /// <returns>The name of the backup. It contains the cluster's ID, because another cluster may upload to the same place.</returns>
    private static async Task<string> SaveAsync(StoreTarget target, IKindStore kind, DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        var folder = Directory.CreateDirectory(target.Paths.Backups, Private | UnixFileMode.UserExecute).FullName;
        try
        {
            var keys = kind.SealKeys(target.Paths);
            using var store = await target.OpenAnyAsync(cancellationToken);
            var status = await store.Maintenance.StatusAsync(new(), new CallOptions(cancellationToken: cancellationToken));
            var name = string.Create(CultureInfo.InvariantCulture, $"on-demand-{now:yyyyMMdd'T'HHmmss'Z'}-{status.Header.ClusterId:x}.db");
            await WriteAsync(store, keys, Path.Combine(folder, name), cancellationToken);
            return name;
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new CommandException($"cannot take a backup: {e.Status.Detail}");
        }
    }

    private static async Task WriteAsync(StoreSession store, string? keys, string file, CancellationToken cancellationToken)
    {
        try
        {
            // The keys come first, so that a power cut cannot leave a backup without them.
            if (keys is not null)
                ClusterKeys.WriteSealed(file + FetchedBackup.AttachmentSuffix, await File.ReadAllBytesAsync(keys, cancellationToken));
            await StoreSnapshot.SaveAsync(store.Calls, file, cancellationToken);
        }
        finally
        {
            File.Delete(file + ".part");
            if (!File.Exists(file)) File.Delete(file + FetchedBackup.AttachmentSuffix);
        }
    }
}
