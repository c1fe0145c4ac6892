using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.ResourceQuotas;

/// <summary>When the controller counts again, and when it lowers what admission has charged.</summary>
public sealed class QuotaRecountTests
{
    private const string Container = """ "containers":[{"name":"c","resources":{"requests":{"cpu":"1"}}}] """;

    [Theory]
    [InlineData($$"""{"metadata":{"labels":{"a":"b"} },"spec":{"nodeName":"n",{{Container}} },"status":{"phase":"Running"} }""", false)]
    [InlineData($$"""{"spec":{ {{Container}} },"status":{"phase":"Succeeded"} }""", true)]
    [InlineData($$"""{"spec":{"activeDeadlineSeconds":5,{{Container}} } }""", true)]
    [InlineData("""{"spec":{"containers":[{"name":"c","resources":{"requests":{"cpu":"2"}}}]}}""", true)]
    [InlineData($$"""{"metadata":{"deletionTimestamp":"2999-01-01T00:00:00Z","deletionGracePeriodSeconds":1},"spec":{ {{Container}} } }""",
        true)]
    public void Only_updates_that_change_the_usage_matter(string updated, bool matters)
    {
        var quota = new ResourceQuotaSpec { Scopes = ["NotTerminating"] };

        Assert.Equal(matters, UsageChanges.Affects(quota, Read($$"""{"spec":{ {{Container}} } }"""), Read(updated), Now));

        static Pod Read(string json) => ApiJson.Deserialize<Pod>(System.Text.Encoding.UTF8.GetBytes(json));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_charge_is_kept_until_something_is_deleted_or_the_quota_has_been_unchanged_for_a_while(bool deletes)
    {
        var time = new FakeTimeProvider(Now);
        await using var world = new ControllerWorld(time: time);
        var hard = new Dictionary<string, Quantity> { ["pods"] = new("9"), ["services"] = new("9") };
        var quota = await world.CreateAsync(
            new ResourceQuota { Metadata = new() { Namespace = "default", Name = "q" }, Spec = new() { Hard = hard } });
        await UntilUsedAsync("pods", 0);

        await world.CreateAsync(WholePod("first"));
        await UntilUsedAsync("pods", 1);
        await world.PatchAsync(quota, """{"status":{"used":{"services":"2"}}}""", "status");
        var pod = await world.CreateAsync(WholePod("second"));
        await UntilUsedAsync("pods", 2);
        Assert.Equal(2, world.All<ResourceQuota>()[0].Status!.Used!["services"].Value);

        if (deletes)
        {
            await world.DeleteAsync(pod);
        }

        var corrected = UntilUsedAsync("services", 0);
        while (!corrected.IsCompleted)
        {
            time.Advance(deletes ? TimeSpan.FromMilliseconds(1) : PendingCharges.MaxAge);
            await Task.WhenAny(corrected, Task.Delay(20, CancellationToken.None));
        }

        await corrected;

        Task UntilUsedAsync(string name, int amount) => world.UntilCachedAsync<ResourceQuota>(q => q.Status?.Used?[name].Value == amount);
    }
}
