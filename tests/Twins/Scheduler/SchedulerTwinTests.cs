using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Scheduler.Answers;
using MiniKube.Twins.Tests.Scheduler.Inputs;
using MiniKube.Twins.Tests.Scheduler.Replaying;

namespace MiniKube.Twins.Tests.Scheduler;

public sealed class SchedulerTwinTests
{
    private static readonly Recording Recorded = TwinFiles.Read<Recording>(Recording.DefaultPath);

    [Fact]
    public async Task Every_decision_is_that_of_kube_scheduler_or_is_listed()
    {
        List<Comparison> all = [];
        foreach (var seed in Recorded.Seeds) all.AddRange(await Replay.CompareAsync(seed));
        Assert.InRange(all.Count, 2000, int.MaxValue);
        var wrong = all.FindAll(comparison => !comparison.IsAccepted);
        Assert.True(wrong.Count == 0, $"{wrong.Count} of {all.Count} decisions differ:\n{string.Join('\n', wrong.Take(10))}");
    }

    [Fact]
    public void Configurations_are_accepted_and_refused_as_by_kube_scheduler()
    {
        Assert.Equal(ConfigurationReplay.Texts(), Recorded.Configurations.Select(configuration => configuration.Text));
        Assert.Empty(ConfigurationReplay.Differences(Recorded.Configurations));
    }

    [Fact]
    public async Task A_node_without_its_victims_is_filtered_as_in_a_snapshot_without_them()
    {
        for (var seed = 1; seed < 40; seed += 2)
        {
            var (scenario, draw) = (ClusterInputs.Of(seed), new Draw(seed));
            await using var replay = new Replay(scenario);
            foreach (var pod in scenario.Questions.Select(question => replay.PodOf(question.Pod)))
            {
                var (profile, snapshot) = (replay.ProfileOf(pod), replay.Snapshot);
                if (Prepare(profile, pod, snapshot) is not { } state) continue;
                foreach (var node in draw.Sample(4, snapshot.Nodes.Where(node => node.PodCount > 0)))
                {
                    var victims = draw.Sample(draw.Between(1, node.PodCount), node.Pods.OrderBy(p => p.Uid, StringComparer.Ordinal));
                    var emptied = victims.Aggregate(node, (rest, victim) => rest.Without(victim.Uid));
                    var expected = FilterRunner.Run(profile, Prepare(profile, pod, snapshot.With([emptied]))!, pod, emptied);
                    var actual = FilterRunner.Run(profile, state, pod, emptied);
                    Assert.Equal((seed, pod.Key, node.Name, expected.Message), (seed, pod.Key, node.Name, actual.Message));
                }
            }
        }
    }

    /// <summary>Null if a plugin rejects the pod for all nodes.</summary>
    private static CycleState? Prepare(Profile profile, PodInfo pod, ClusterSnapshot snapshot)
    {
        var state = new CycleState();
        foreach (var plugin in profile.PreFilter)
        {
            var status = plugin.PreFilter(state, pod, snapshot).Status;
            if (status.IsSkip) state.SkippedFilters.Add(plugin.Name);
            else if (!status.IsSuccess) return null;
        }

        return state;
    }
}
