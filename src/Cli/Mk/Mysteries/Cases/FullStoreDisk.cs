using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

/// <summary>The disk is a small file system in a file. A child process moves the data, so killing this one cannot interrupt that.</summary>
internal sealed class FullStoreDisk() : Mystery("all-green", Grade.Hard, "Every release fails, and every dashboard is green")
{
    private const long MinFreeBytes = 16 << 20;

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            Our release fails at `{cast.Kubectl($"set image deployment/{cast.App} web=mk-web:2")}`. All pods are ready, and we have spent
            two hours in the application's logs without finding anything.
            """,
        Hints =
        [
            "Reads work and writes do not. Where does a write end up?",
            $"Ask the store, as root: `{Etcdctl(cast)} alarm list`. Is its database really large? Its data is in `{cast.Root}/store-N`.",
            $"Files have filled the disks of a majority. Delete only those, with `{Removal(cast)}`, and disarm the alarm.",
        ],
        Cause = $"""
            The disks of {string.Join(" and ", Victims(cast))} also held a file that grew until no space was left. Without room on a
            majority of its members, the store raised the NOSPACE alarm, and refused all writes. Reads still worked, and showed the last
            healthy state. Give the store disks of its own, and alert at 70%. If the database itself has grown, also compact and
            defragment it.
            """,
        Investigation = [$"{Etcdctl(cast)} alarm list", $"df -h {cast.PathOf("store-")}?", $"du -sh {cast.PathOf(cast.Stores[0])}/*"],
        Repair = [Removal(cast), $"{Etcdctl(cast)} alarm disarm"],
    };

    public override async Task BreakAsync(Scene scene)
    {
        await scene.ServeAsync(App(scene));
        (await scene.MkAsync("fill-disk " + string.Join(' ', Victims(scene.Cast)))).Require();
        await scene.UntilAsync(async () => await scene.CheckWriteAsync() is not null
            && (await scene.MkAsync("store alarms list")).Output.Contains("NOSPACE", StringComparison.Ordinal));
    }

    public override async Task<string?> CheckAsync(Scene scene) => await scene.CheckWriteAsync()
        ?? await scene.CheckServiceAsync(App(scene))
        ?? Reasons.Unless(scene.Processes(ProcessKind.Store).All(p => p.IsRunning)
            && DataOf(scene).All(folder => new DriveInfo(folder).AvailableFreeSpace > MinFreeBytes), Reasons.Cause);

    /// <summary>Also removes the unfinished disk that remains if the child process was killed too.</summary>
    public override async Task RestoreMachineAsync(Scene scene)
    {
        (await scene.MkAsync("heal " + string.Join(' ', Victims(scene.Cast)))).Require();
        foreach (var folder in DataOf(scene))
        {
            await Tool.RunAsync("sh", ["-c", typeof(FullStoreDisk).Assembly.ReadText("remove-unfinished-disk.sh"), folder + ".disk"],
                cancellationToken: scene.CancellationToken);
        }
    }

    /// <summary>The fewest members without which the others are no majority.</summary>
    private static IEnumerable<string> Victims(Cast cast) => cast.Stores.Take((cast.Stores.Count + 1) / 2);

    private static IEnumerable<string> DataOf(Scene scene) =>
        Victims(scene.Cast).Select(member => Path.Combine(scene.Cluster.Paths.Root, member));

    private static string Removal(Cast cast) => "rm " + string.Join(' ', Victims(cast).Select(member => $"{cast.PathOf(member)}/filler"));

    private static string Etcdctl(Cast cast) => $"source {cast.PathOf("conf/etcdctl.env")}; etcdctl";

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 2);
}
