using System.Text.RegularExpressions;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

public sealed partial class MachinesTests
{
    private const string ReadDiaries = "kubectl exec diary-0 -- cat /data/diary && kubectl exec diary-1 -- cat /data/diary";

    /// <summary>The examples do not synchronize what they write.</summary>
    private const string SyncVolumes = "sudo find /var/lib/mk/volumes -exec sync {} +";

    /// <summary>Every command that repairs something is taken from the output of the one before.</summary>
    private async Task TwoOfThreeAreLostAndReturnAsync()
    {
        await _lab.UntilOutsideAsync("kubectl cordon m1 m3 m4");
        var diaries = await StartDiariesAsync("m2");
        await _lab.UntilOutsideAsync("kubectl uncordon m1 m3 m4");
        await _lab.MustRunAsync("m3", SyncVolumes);
        await _lab.DoAsync("unplug m2 m3");

        var doctor = await _lab.UntilAsync("m1", "! mk doctor", "no quorum", "sudo mk store recover");
        var report = await _lab.RunAsync("m1", RecoverCommand().Match(doctor.Output).Value);
        var steps = CommandsIn(await _lab.MustRunAsync("m1", Assert.Single(CommandsIn(report))));
        Assert.Equal(["reset", "join"], steps.Select(step => step.Split(' ')[2]));

        // Together they are a majority of the old store.
        await _lab.DoAsync("plug m2 m3");
        await _lab.UntilAsync("m2", "! mk doctor", "this machine was removed from the cluster", steps[0]);
        await _lab.UntilAsync("m3", "! systemctl is-active mk-store mk-apiserver");
        await _lab.MustRunAsync("m2", steps[0]);
        await _lab.MustRunAsync("m3", steps[0]);
        await TheSecondLosesPowerAfterItsVoteAsync(steps[1]);
        await JoinAsync("m2", steps[1]);
        await JoinAsync("m3", steps[1]);

        await _lab.UntilAsync("m1", "sudo sh -c '. /var/lib/mk/conf/etcdctl.env; etcdctl member list' | cut -d, -f3,6 | sort | xargs",
            "store-m1, false store-m2, false store-m3, false\n");
        await _lab.UntilOutsideAsync(Nodes, "m1 Ready,m2 Ready,m3 Ready,m4 Ready\n");
        await _lab.UntilAsync("m1", ReadDiaries, diaries);
    }

    private async Task TheSecondLosesPowerAfterItsVoteAsync(string join)
    {
        await _lab.MustRunAsync("m2", $$"""
            sudo sh -c '{{join["sudo ".Length..]}} {{Patiently}} >/run/join 2>&1 &
              until grep -qs "has a vote" /run/join; do kill -0 $! || { cat /run/join; exit 1; }; sleep 0.1; done; kill -KILL $!'
            """);
        await _lab.DoAsync("unplug m2");
        await _lab.UntilAsync("m1", "! mk doctor", "the join of m2 has not finished", "no quorum: 1 of 2");
        await _lab.DoAsync("plug m2");
        await _lab.UntilOutsideAsync("kubectl annotate --overwrite namespace default quorum=again");
        await _lab.UntilAsync("m2", "! mk doctor", "the join of m2 has not finished", "repeat");
    }

    private async Task AMemberLosesItsDataAsync()
    {
        await _lab.MustRunAsync("m3", "sudo sh -ec 'systemctl stop mk-store; rm -r /var/lib/mk/store-1; systemctl start mk-store'");
        (await _lab.RunAsync("m3", $"sudo mk up {Patiently}")).MustFail().MustSay("mk leave").MustSay("join");
        await _lab.UntilAsync("m3", "! mk doctor", "the data of store-m3 is damaged or lost", "mk leave", "--control-plane");
    }

    /// <param name="machine">The one that gets the volumes.</param>
    /// <returns>Their lines, which are on disk.</returns>
    private async Task<string[]> StartDiariesAsync(string machine)
    {
        await _lab.UntilAsync(machine, $"kubectl apply -f {Examples}/diary.yaml && kubectl rollout status statefulset/diary {Patiently}");
        var diaries = await _lab.UntilAsync(machine, "sudo sh -c 'cat /var/lib/mk/volumes/*/*/diary'",
            "diary-0 started", "diary-1 started");
        await _lab.MustRunAsync(machine, SyncVolumes);
        return diaries.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>The commands that stand on indented lines of their own.</summary>
    private static string[] CommandsIn(ToolResult result) => [.. IndentedCommand().Matches(result.Output).Select(m => m.Value.Trim())];

    [GeneratedRegex(@"^ +sudo mk [^#\n]+", RegexOptions.Multiline)]
    private static partial Regex IndentedCommand();

    [GeneratedRegex("sudo mk store recover( --yes)?")]
    private static partial Regex RecoverCommand();
}
