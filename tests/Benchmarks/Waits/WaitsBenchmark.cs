using System.Globalization;
using MiniKube.Benchmarks.Cluster;

namespace MiniKube.Benchmarks.Waits;

/// <summary>Times what users wait for, through the commands that they type. The builds take turns, because the speed of a shared machine
/// changes from one minute to the next.</summary>
internal sealed class WaitsBenchmark(WaitsOptions options, string folder)
{
    private readonly WaitTable _table = new();

    public static async Task<int> RunAsync(WaitsOptions options)
    {
        if (options.NeedsRoot && !Environment.IsPrivilegedProcess)
            throw new OptionException("only", "the parts cluster and machines, and --test, need root; use sudo, or --only test-cluster");
        if (options.Parts.Contains("test-cluster"))
            await ProgramVersion.PrintAsync("kubectl", options.Kubectl, "Client Version");
        if (options.Peer.Length > 0)
        {
            await ProgramVersion.PrintAsync("peer", options.Peer);
            await ProgramVersion.PrintAsync("etcd", options.Etcd);
        }

        // The folder for temporary files can be in memory, where a sync costs nothing.
        return await Scratch.RunAsync(folder => new WaitsBenchmark(options, folder).MeasureAsync(), parent: "/var/tmp", graceSeconds: 300);
    }

    private async Task MeasureAsync()
    {
        List<MeasuredBuild> builds = [];
        foreach (var entry in options.Builds)
            builds.Add(await MeasuredBuild.OpenAsync(entry, $"{folder}/build-{builds.Count}"));

        try
        {
            foreach (var part in options.Parts)
            {
                foreach (var size in options.Sizes.Select(size => int.Parse(size, CultureInfo.InvariantCulture)))
                {
                    for (var round = 0; round < options.Rounds; round++)
                        await MeasureRoundAsync(part, size, builds);
                }
            }

            foreach (var commit in options.Commits)
                await MeasureCloneAsync(commit);
        }
        finally
        {
            foreach (var line in _table.Lines())
                Console.WriteLine(line);
        }
    }

    private async Task MeasureRoundAsync(string part, int size, List<MeasuredBuild> builds)
    {
        var subject = $"{part} {size}";
        foreach (var build in builds)
        {
            using var terminal = Open(subject, build.Title);
            terminal.Install("mk", build.Mk);
            await (part switch
            {
                "cluster" => ClusterWaits.RunAsync(terminal, size),
                "machines" => MachineWaits.RunAsync(terminal, size, build),
                _ => TestClusterWaits.RunAsync(terminal, size),
            });
        }

        if (part == "test-cluster" && options.Peer.Length > 0)
        {
            using var terminal = Open(subject, "original");
            await TestClusterWaits.RunOriginalAsync(terminal, size, options);
        }
    }

    private async Task MeasureCloneAsync(string commit)
    {
        using var terminal = Open("clone", commit);
        File.CreateSymbolicLink($"{terminal.Folder}/origin", ClusterBenchmarkOptions.Root);
        terminal.Write("commit", commit);
        await terminal.RunAsync("""git clone -q origin clone; git -C clone checkout -q "$(cat commit)" --""", Scratch.Interrupted);
        await terminal.TimeAsync("the first build", "clone/mk --version");
        if (options.RunsTests)
            await terminal.TimeAsync("`./mk test`", "env -u MK_STATE -u MK_LAB -u KUBECONFIG clone/mk test");
    }

    private Terminal Open(string subject, string column)
    {
        var terminal = new Terminal($"{folder}/terminal", (wait, seconds) =>
        {
            _table.Add($"{subject}: {wait}", column, seconds);
            Console.Error.WriteLine(FormattableString.Invariant($"{column}, {subject}: {wait}: {seconds:0.00} s"));
        });
        if (options.Kubectl.Contains('/'))
            terminal.Install("kubectl", Path.GetFullPath(options.Kubectl));
        return terminal;
    }
}
