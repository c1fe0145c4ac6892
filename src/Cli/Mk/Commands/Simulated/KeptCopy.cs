using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Cli.Mk.Commands.Simulated;

/// <summary><c>mk rehearse --keep</c>: a new simulated cluster with the objects of the copy. It is not added to the user's kubeconfig, so
/// the current context stays the real cluster.</summary>
internal sealed class KeptCopy : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <summary>The garbage collector would delete the objects whose owners the copy lacks.</summary>
    private static readonly SimulationSpec Settings = new()
    {
        Controllers = ["*", "-garbage-collector-controller"],
        ApiServerFlags = ["--disable-admission-plugins=ServiceAccount"],
        ControllerManagerFlags = ["--allocate-node-cidrs=false"],
    };

    private readonly ClusterPaths _paths;
    private readonly KindTable _kinds;
    private readonly TimeProvider _time;
    private readonly DirectoryInfo _scratch;

    /// <exception cref="CommandException">The folder is in use.</exception>
    public KeptCopy(KindTable kinds, string folder, TimeProvider time)
    {
        (_kinds, _paths, _time) = (kinds, new ClusterPaths(folder), time);
        if (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any())
            throw new CommandException($"--keep: {folder} is not empty, and may have an earlier copy; choose another --output-dir");
        _scratch = Directory.CreateTempSubdirectory("mk-rehearse-");
    }

    /// <summary>The file that the host of the rehearsal writes.</summary>
    public string Seed => Path.Combine(_scratch.FullName, RehearsalRequest.SeedFile);

    /// <param name="release">The release of Kubernetes to emulate.</param>
    public async Task StartAsync(string release, CancellationToken cancellationToken)
    {
        var settings = Settings with { ApiServerFlags = [.. Settings.ApiServerFlags, $"--emulated-version={release}"] };
        var up = new SimulatedUp(_kinds, _paths, null, Timeout, new Progress(TextWriter.Null, _time), _time);
        var cluster = await up.StartAsync(
            spec => spec with { Nodes = 0, Simulation = settings },
            () => File.Copy(Seed, Path.Combine(_paths.Root, RehearsalRequest.SeedFile)), cancellationToken);
        var (mk, state) = (Installation.Command, SimulatedHints.StateFlag(_paths));
        (string, string)[] lines =
        [
            ($"export KUBECONFIG={Installation.Quote(_paths.AdminKubeconfig)}", ""),
            ($"{mk} kill{state} NODE", "its pods are evicted in real time"),
            ($"{mk} down{state}", "stops the copy"),
        ];
        await Console.Out.WriteLineAsync(
            $"\nThe copy is running, without a fault. Its console: {ConsoleProcess.Url(cluster.Spec, _paths)}\n\n"
            + UpHints.Format(lines), CancellationToken.None);
    }

    public void Dispose() => _scratch.Delete(recursive: true);
}
