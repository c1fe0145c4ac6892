using System.Text;
using MiniKube.Node.Kubelet.Stats;

namespace MiniKube.Kubelet.Tests.Stats;

public sealed class SummaryJsonTests
{
    [Fact]
    public void The_summary_has_the_names_and_times_of_Kubernetes()
    {
        var usage = new FsStats(new(DateTimeOffset.UnixEpoch), 1, 2, 3, 4, 5, 6);
        var pod = new PodStats(new("p", "ns", "u"), []) { Volume = [new(usage, "v", null)], ProcessStats = new(7), StartTime = usage.Time };
        Assert.Equal("""
            {"node":{"nodeName":"n"},"pods":[{"podRef":{"name":"p","namespace":"ns","uid":"u"},"containers":[],"volume":[{"name":"v",
            "time":"1970-01-01T00:00:00Z","availableBytes":1,"capacityBytes":2,"usedBytes":3,"inodesFree":4,"inodes":5,"inodesUsed":6}],
            "process_stats":{"process_count":7},"startTime":"1970-01-01T00:00:00Z"}]}
            """.ReplaceLineEndings(""), Encoding.UTF8.GetString(new Summary(new NodeStats("n"), [pod]).ToJson()));
    }
}
