using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary><c>mk store snapshot save|status|restore</c>. The files are etcd's own format.</summary>
internal static class SnapshotCommands
{
    public static Command Build(TimeProvider time) =>
        new("snapshot", "Save, inspect and restore snapshots") { Save(), Status(), Restore(time) };

    private static Command Save()
    {
        var file = new Argument<string>("FILE");
        return StoreTarget.Bind(new Command("save", "Save a snapshot of the store to a file") { file },
            async (target, arguments, cancellation) =>
            {
                using var store = await target.OpenAnyAsync(cancellation);
                var saved = await StoreSnapshot.SaveAsync(store.Calls, Path.GetFullPath(arguments.GetValue(file)!), cancellation);
                await Console.Out.WriteLineAsync($"Snapshot saved at {arguments.GetValue(file)} ({Numbers.Size(saved)})",
                    CancellationToken.None);
                return 0;
            });
    }

    private static Command Status()
    {
        var file = new Argument<string>("FILE");
        var format = new Option<string>("--write-out", "-w")
        {
            Description = "output format: simple, json or table",
            DefaultValueFactory = _ => "table",
            HelpName = "FORMAT",
        };
        var command = new Command("status", "Print the hash, revision, number of keys and size of a snapshot file") { file, format };
        command.SetAction(
            (arguments, cancellation) => StoreProgram.RunAsync(["snapshot", "status", Path.GetFullPath(arguments.GetValue(file)!), "-w",
                arguments.GetValue(format)!], cancellation));
        return command;
    }

    private static Command Restore(TimeProvider time)
    {
        var file = new Argument<string>("FILE")
        {
            Description = "a snapshot, or a name that `mk store backups` lists; "
                + "or s3://BUCKET/PREFIX for the newest proven backup there, or with /NAME.db for that one",
        };
        var (state, options) = (StateOption.Create(), new BackupOptions());
        var command = new Command("restore", "Restore a snapshot into all members of the local cluster, which must be stopped")
        {
            file, state,
        };
        command.Requires(
            new Need(ClusterFeatures.StoreMembers,
                "its store runs inside the host; to keep a state, copy the state folder after `mk down`"));
        foreach (var option in options.Server) command.Options.Add(option);
        command.SetAction(async (arguments, cancellation) =>
        {
            options.RequireUsed(arguments);
            var cluster = arguments.OpenCluster(state, time);
            MachineStore.RequireMember(cluster.Spec);
            var source = arguments.GetValue(file)!;
            if (!File.Exists(source) && Path.Combine(cluster.Paths.Backups, source) is var listed && File.Exists(listed)) source = listed;
            using var fetched =
                BackupOptions.IsBucket(source) ? await options.FetchAsync(arguments, source, cluster.Paths, cancellation) : null;
            await StoreSnapshot.RestoreAsync(cluster, fetched?.FilePath ?? Path.GetFullPath(source), cancellation);
            var name = fetched?.Name ?? source;
            await Console.Out.WriteLineAsync(cluster.Kind.Store().DescribeRestore(cluster, name), CancellationToken.None);
            return 0;
        });
        return command;
    }
}
