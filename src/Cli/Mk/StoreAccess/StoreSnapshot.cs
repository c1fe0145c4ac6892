using System.Security.Cryptography;
using Etcdserverpb;
using Grpc.Core;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>Snapshots of the store in the format of etcd: the state, followed by its SHA-256.</summary>
public static class StoreSnapshot
{
    private const int DigestBytes = 32;

    /// <summary>Saves a snapshot. The file gets its name only when it is complete and intact. Returns its size in bytes.</summary>
    /// <exception cref="CommandException">The digest does not match.</exception>
    public static async Task<long> SaveAsync(CallInvoker store, string file, CancellationToken cancellationToken)
    {
        var part = file + ".part";
        File.Delete(part); // another user may have put a link there, or a file that they can read
        await using (var output = new FileStream(part,
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            }))
        {
            using var call = new Maintenance.MaintenanceClient(store).Snapshot(new SnapshotRequest(),
                new CallOptions(cancellationToken: cancellationToken));
            while (await call.ResponseStream.MoveNext(cancellationToken))
                await output.WriteAsync(call.ResponseStream.Current.Blob.Memory, cancellationToken);
            DurableFiles.Flush(output);
        }

        await RequireIntactAsync(part, cancellationToken);
        File.Move(part, file, overwrite: true);
        DurableFiles.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(file))!);
        return new FileInfo(file).Length;
    }

    /// <summary>Restores a snapshot into the data folder of every member. On a machine of <c>mk init</c>, its member becomes the only one.
    /// </summary>
    /// <exception cref="CommandException">A member is running, or the file is not an intact snapshot.</exception>
    public static async Task RestoreAsync(LocalCluster cluster, string file, CancellationToken cancellationToken)
    {
        MachineStore.RequireMember(cluster.Spec);
        await RequireIntactAsync(file, cancellationToken);
        var stores = cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Store).ToList();
        if (stores.Find(p => p.IsRunning) is { } running)
            throw new CommandException(
                $"{running.Name} is running; stop all stores first: mk stop {string.Join(' ', stores.Select(s => s.Name))}");
        await cluster.Kind.Store().PrepareRestoreAsync(cluster, cancellationToken);
        // The new revision comes from the clock. This one matters if the clock is behind.
        var used = await MachineStore.RevisionAsync(cluster.Paths, cancellationToken);
        // Gives the cluster a new ID, even if the same file has been restored before.
        var token = $"--initial-cluster-token={Guid.NewGuid():N}";
        SetAside(cluster);
        var plan = cluster.Kind.PlanOf(cluster.Spec with { StoresGrowingFrom = null }).Processes(cluster.Paths);
        foreach (var store in plan.Where(p => p.Kind == ProcessKind.Store))
        {
            var identity = cluster.Kind.Store().RestoreFlags(cluster, store);
            string[] arguments = ["snapshot", "restore", file, $"--bump-from-revision={used}", .. identity, token];
            (await Tool.RunAsync(store.FileName, arguments, cancellationToken: cancellationToken)).Require();
        }
    }

    /// <summary>The flags of a restore into a store with one member.</summary>
    internal static string[] OnlyMember(string name, string peerUrl, string dataFolder) =>
        [$"--name={name}", $"--data-dir={dataFolder}", $"--initial-cluster={name}={peerUrl}", $"--initial-advertise-peer-urls={peerUrl}"];

    /// <summary>The flags that a restore has in common with a start.</summary>
    internal static bool IsIdentity(string flag) =>
        new[] { "--name=", "--data-dir=", "--initial-cluster=", "--initial-advertise-" }
            .Any(f => flag.StartsWith(f, StringComparison.Ordinal));

    /// <summary>Keeps the present data of each member under another name. It is never deleted automatically.</summary>
    private static void SetAside(LocalCluster cluster)
    {
        for (var n = 1; n <= cluster.Spec.Stores; n++)
        {
            var data = Path.Combine(cluster.Paths.Store(n), "member");
            Directory.CreateDirectory($"{data}.restoring"); // if the restore is interrupted, the member must not start empty
            if (!Directory.Exists(data)) continue;
            var place = 1;
            while (Directory.Exists($"{data}.before-restore-{place}")) place++;
            Directory.Move(data, $"{data}.before-restore-{place}");
        }
    }

    private static async Task RequireIntactAsync(string file, CancellationToken cancellationToken)
    {
        await using var input = File.OpenRead(file);
        var length = input.Length - DigestBytes;
        if (length <= 0) throw new CommandException($"{file} is not a snapshot: it has only {input.Length} bytes");
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[1 << 20];
        for (var left = length; left > 0;)
        {
            var read = await input.ReadAsync(buffer.AsMemory(0, (int)Math.Min(left, buffer.Length)), cancellationToken);
            hash.AppendData(buffer, 0, read);
            left -= read;
        }

        var expected = new byte[DigestBytes];
        await input.ReadExactlyAsync(expected, cancellationToken);
        if (!hash.GetHashAndReset().AsSpan().SequenceEqual(expected))
            throw new CommandException($"{file} is damaged: the SHA-256 does not match");
    }
}
