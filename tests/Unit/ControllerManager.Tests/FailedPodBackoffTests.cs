using MiniKube.ControlPlane.ControllerManager.Controllers;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests;

public sealed class FailedPodBackoffTests
{
    [Fact]
    public void Only_repeated_failures_of_the_same_owner_wait()
    {
        var backoff = new FailedPodBackoff();
        var (running, failed) = (Pod("db-0", true), Pod("db-1", false) with { Status = new() { Phase = "Failed" } });

        Assert.Equal([0, 1, 3, 7, 15, 31, 47], Enumerable.Range(0, 60).Where(second => Deletes("db", second)));
        var (delete, retryAt) = backoff.Admit("db", [running, failed], Now.AddSeconds(60));
        Assert.Same(running, Assert.Single(delete));
        Assert.Equal(Now.AddSeconds(63), retryAt);
        Assert.True(Deletes("other", 60));
        Assert.Equal([200, 201, 203], Enumerable.Range(200, 5).Where(second => Deletes("db", second)));

        bool Deletes(string owner, int second) => backoff.Admit(owner, [failed], Now.AddSeconds(second)).Delete.Count > 0;
    }
}
